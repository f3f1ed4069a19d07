"""Tests of the patched Patroni, one class for each patch. The image build runs them."""

import time
import unittest
from unittest.mock import MagicMock, patch

from patroni import postgresql
from patroni.__main__ import Patroni
from patroni.dcs import Member
from patroni.dcs.kubernetes import Kubernetes, KubernetesError, k8s_client
from patroni.ha import Ha
from patroni.postgresql import sync
from patroni.utils import Retry


def conflict(**_):
    raise k8s_client.rest.ApiException(409, "Conflict")


def kubernetes(holder, seconds=600):
    """The store of the member `me`, whose writes conflict. The lock in the API server names `holder`."""
    store = MagicMock(_name="me", _LEADER="leader", _leader_observed_record={}, _retry=Retry(deadline=seconds))
    store._patch_or_create.side_effect = lambda *_, retry, ips: retry(conflict)
    store.get_cluster().leader_name = None
    lock = MagicMock()
    lock.metadata.annotations = {"leader": holder}
    store._api.read_namespaced_kind.return_value = store._kinds.get.return_value = lock
    return store


class RecheckLock(unittest.TestCase):
    def test_only_the_holder_of_the_lock_is_promoted(self):
        for has_lock in True, False:
            ha = MagicMock(**{"has_lock.return_value": has_lock, "is_standby_cluster.return_value": False})
            Ha.process_unhealthy_cluster(ha)
            self.assertEqual(ha.enforce_primary_role.called, has_lock)


class RecoverBeforeRewind(unittest.TestCase):
    def test_a_server_that_stopped_in_recovery_replays_its_wal_first(self):
        for state, recovers in ("in archive recovery", True), ("shut down in recovery", True), ("shut down", False):
            ha = MagicMock()
            ha.get_remote_member().name = "primary"
            ha.state_handler.is_running.return_value = False
            ha.state_handler.controldata.return_value = {"Database cluster state": state}
            Ha._handle_rewind_or_reinitialize(ha)
            self.assertEqual(ha._handle_crash_recovery.called, recovers, state)


class OwnLockConflict(unittest.TestCase):
    def test_a_conflict_on_its_own_lock_is_an_outage(self):
        with self.assertRaises(KubernetesError):
            Kubernetes.attempt_to_acquire_leader(kubernetes("me"))
        self.assertFalse(Kubernetes.attempt_to_acquire_leader(kubernetes("other")))

    def test_a_conflict_without_time_to_read_the_lock_is_an_outage(self):
        with self.assertRaises(KubernetesError):
            Kubernetes._update_leader_with_retry(kubernetes("me", seconds=0.1), {"renewTime": "now"}, "1", [])
        self.assertFalse(Kubernetes._update_leader_with_retry(kubernetes("other"), {"renewTime": "now"}, "1", []))


class ClockSetBack(unittest.TestCase):
    def test_the_next_cycle_is_at_most_loop_wait_away(self):
        patroni = MagicMock(next_run=time.time() + 3600, **{"dcs.loop_wait": 600})
        Patroni.schedule_next_run(patroni)
        self.assertLess(patroni.ha.watch.call_args.args[0], 1000)


class FastSwitchover(unittest.TestCase):
    def test_the_wait_ends_as_soon_as_a_standby_has_caught_up(self):
        ha = MagicMock(**{"is_failover_possible.side_effect": [False, False, True]})
        with patch("time.sleep") as sleep, patch("time.monotonic", return_value=0):
            Ha._wait_for_candidate(ha, 1)
        self.assertEqual([call.args[0] for call in sleep.call_args_list], [0.05, 0.05])
        self.assertEqual(postgresql.STOP_POLLING_INTERVAL, 0.05)

    def test_the_wait_ends_after_a_second(self):
        ha = MagicMock(**{"is_failover_possible.return_value": False})
        with patch("time.sleep") as sleep, patch("time.monotonic", side_effect=[0, 0.9, 1.1]):
            Ha._wait_for_candidate(ha, 1)
        self.assertEqual(sleep.call_count, 1)


class KeepAddress(unittest.TestCase):
    def test_releasing_the_lock_leaves_the_addresses_alone(self):
        store = kubernetes("me")
        Kubernetes.delete_leader(store, None)
        self.assertIsNone(store.patch_or_create.call_args.args[-1])


class FewerPodUpdates(unittest.TestCase):
    def updates(self, advance, **changes):
        def status(position):
            positions = dict.fromkeys(["xlog_location", "receive_lsn", "replay_lsn"], position)
            return {"state": "running", "role": "replica", **positions}

        store = MagicMock(_name="me", _role_label="role", _follower_label_value="replica", _tmp_role_label=None)
        store._bootstrap_labels = {}
        published = {**status(1 << 20), "pod_labels": {"role": "replica"}}
        store.cluster.get_member.return_value = Member(1, "me", None, published)
        Kubernetes.touch_member(store, {**status((1 << 20) + advance), **changes})
        return store._api.patch_namespaced_pod.called

    def test_only_a_small_advance_is_not_written(self):
        self.assertEqual([self.updates(advance) for advance in (0, 65535, 65536, -1)], [False, False, True, True])
        self.assertTrue(self.updates(1, timeline=2))


class SyncAcrossZones(unittest.TestCase):
    def preferred(self, zones):
        """The primary is `me`, and `near` is its synchronous standby, which is ahead of `far`."""
        rows = [
            {"pid": 1, "application_name": "near", "sync_state": "sync", "flush_lsn": 2},
            {"pid": 2, "application_name": "far", "sync_state": "async", "flush_lsn": 1},
        ]
        primary = MagicMock(**{"pg_stat_replication.return_value": rows})
        primary.name = "me"
        cluster = MagicMock(members=[Member(1, name, None, {"state": "running"}) for name in ("near", "far")])
        with patch.object(sync, "global_config", MagicMock(get={"member_zones": zones}.get)):
            return sync._ReplicaList(primary, cluster)[0].application_name

    def test_only_a_standby_that_is_known_to_be_elsewhere_replaces_the_present_one(self):
        self.assertEqual(self.preferred({"me": "a", "near": "a", "far": "b"}), "far")
        for zones in (None, {"me": "a", "near": "a"}, {"me": "a", "near": "c", "far": "b"}):
            self.assertEqual(self.preferred(zones), "near")


if __name__ == "__main__":
    unittest.main()
