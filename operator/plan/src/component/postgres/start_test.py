"""What `start.py` makes of a volume and of what Patroni says of the cluster. `cargo test` runs it."""

import contextlib
import json
import os
import sys
import tempfile
import unittest

SCRIPT = open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "start.py")).read()
DEFINITIONS = SCRIPT.split("\nif not sys.argv[2:]:\n")[0]
CONTROL = "postgres/global/pg_control"
PROGRAMS = os.environ["PATH"]


def control(identity="7", checkpoint="0/14E0000", timeline="1", state="in production"):
    return (
        f"Database system identifier:           {identity}\n"
        f"Database cluster state:               {state}\n"
        f"Latest checkpoint location:           {checkpoint}\n"
        f"Latest checkpoint's TimeLineID:       {timeline}\n"
    )


STANDBY = control(checkpoint="0/2000080", state="in archive recovery")
COPY = {"postgres/backup_label": "", "postgres/backup_manifest": "", CONTROL: control(checkpoint="0/2000060")}
REWOUND = {"postgres/backup_label": "", CONTROL: STANDBY}
# What pg_basebackup leaves when it is killed: while it copies, after a power cut, while it writes everything to disk.
PARTIAL_COPIES = (
    {"postgres/backup_label": ""},
    {"postgres/backup_label": "", CONTROL: ""},
    {"postgres/backup_label": "", CONTROL: "\0" * 8192},
    {"postgres/backup_label": "", CONTROL: control(), "postgres/backup_manifest.tmp": ""},
)
MARK = {".unfinished": ""}


def database(told):
    """One whose control file says this; None: it has none."""
    return {"postgres/PG_VERSION": "17"} | ({} if told is None else {CONTROL: told})


class Volume:
    """A volume with these files. In place of `pg_controldata` the control file is printed, or this script runs."""

    def __init__(self, files, pg_controldata='cat "$1/global/pg_control"'):
        self.folder = tempfile.mkdtemp()
        for path, content in files.items():
            self.write(path, content)
        os.chmod(self.write("bin/pg_controldata", "#!/bin/sh\n" + pg_controldata), 0o755)
        self.before = self.files()

    def write(self, path, content):
        path = f"{self.folder}/{path}"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w") as file:
            file.write(content)
        return path

    def files(self):
        found = (os.path.join(folder, name) for folder, _, names in os.walk(self.folder) for name in names)
        return {path.removeprefix(self.folder + "/") for path in found}

    def script(self, pod):
        """What `start.py` defines, for a pod with this volume."""
        script = {}
        exec(compile(DEFINITIONS, "start.py", "exec"), script)
        for name in ("DATA", "INCOMPLETE", "UNFINISHED"):
            script[name] = self.folder + script[name].removeprefix("/data")
        os.environ.update(PATRONI_NAME=pod, PATH=f"{self.folder}/bin:{PROGRAMS}")
        sys.argv[1:] = ["demo-orders-0"]
        return script

    def newest_elsewhere(self, record, pod, config=None):
        """Whom a pod of a shop that was made again has to wait for, and the way out."""
        script = self.script(pod)
        script["api"] = lambda path: {"metadata": {"annotations": record}}
        files = script["entries"]()
        others = script["newest_elsewhere"]({"metadata": {"annotations": config}}, files)
        return others, script["way_out"](others, files)

    def look(self, identity, waited=0, pod="x-0"):
        """Whether Patroni may start in a cluster with this identity, and whether the member that began is forgotten."""
        script = self.script(pod)
        forgotten = []
        script["release_bootstrap"] = lambda config: forgotten.append(config) is None
        annotations = {} if identity is None else {"initialize": identity}
        done = script["in_order"]({"metadata": {"annotations": annotations}}, waited)
        return done, bool(forgotten)


def forgets(address, told):
    """Whether a pod with this address removes what Patroni wrote to its annotations."""
    script, patches = Volume({}).script("x-0"), []
    os.environ["POD_IP"] = address
    script["api"] = lambda path, patch=None: patches.append(patch) or {"metadata": {"annotations": {"status": told}}}
    script["forget_old_address"]()
    return any(patches)


class Start(unittest.TestCase):
    def stays(self, files, identity, done=True, pod="x-0"):
        volume = Volume(files)
        self.assertEqual(volume.look(identity, pod=pod), (done, False), (files, identity, pod))
        self.assertEqual(volume.files(), volume.before)

    def put_aside(self, files, identity, forgot, pod="x-0"):
        volume = Volume(files | MARK)
        self.assertEqual(volume.look(identity, pod=pod), (True, forgot), (files, identity, pod))
        aside = {path.replace("postgres/", "postgres.incomplete/") for path in volume.before}
        self.assertEqual(volume.files(), aside)

    def removed(self, files, pod="x-0"):
        volume = Volume(files)
        self.assertEqual(volume.look("7", pod=pod), (True, False), (files, pod))
        self.assertEqual(volume.files(), {".unfinished", "bin/pg_controldata"})

    def test_only_an_old_address_is_forgotten(self):
        for address, own, other in (
            ("10.0.0.1", "10.0.0.1", "10.0.0.12"),
            ("fd00::1", "[fd00::1]", "[fd00::12]"),
        ):
            self.assertFalse(forgets(address, f'{{"api_url": "http://{own}:8008/patroni"}}'))
            self.assertTrue(forgets(address, f'{{"api_url": "http://{other}:8008/patroni"}}'))

    def test_only_a_deleted_pod_has_a_grace_period(self):
        script, os.environ["POD_NAME"] = Volume({}).script("x-0"), "x-0"
        for pod, seconds in ({"metadata": {}}, None), ({"metadata": {"deletionGracePeriodSeconds": 9}}, 9), (None, 0):
            script["api"] = {"pods/x-0": pod}.__getitem__
            self.assertEqual(script["grace_period"](), seconds, pod)

    def test_an_old_pod_keeps_the_buffers_that_fit_its_memory(self):
        volume, newer = Volume({}), {"postgresql": {"parameters": {"shared_buffers": "8GB"}}}
        script, os.environ["SHARED_BUFFERS"] = volume.script("x-0"), "128MB"
        script.update(OWN_FILE=volume.folder + "/own.yml", REWIND=volume.folder + "/pg_rewind")
        with open(script["with_own_buffers"](volume.write("patroni.yml", json.dumps(newer)))) as file:
            self.assertEqual(json.load(file)["postgresql"]["parameters"], {"shared_buffers": "128MB"})

    def test_an_empty_volume_is_marked(self):
        for identity in (None, "", "7"):
            volume = Volume({})
            self.assertEqual(volume.look(identity), (True, False))
            self.assertIn(".unfinished", volume.files())

    def test_who_was_interrupted_before_there_was_anything_lets_others_finish_first(self):
        volume = Volume(MARK)
        self.assertEqual(volume.look("", waited=59), (False, False))
        self.assertEqual(volume.look("", waited=60), (True, True))

    def test_a_database_without_a_mark_is_never_touched(self):
        for identity in (None, "", "7", "8"):
            for told in (None, control(), STANDBY):
                self.stays(database(told), identity)

    def test_whatever_may_hold_data_stays(self):
        grown, promoted = control(checkpoint="0/3000028"), control(checkpoint="0/2000080", timeline="2")
        whole = [database(told) for told in (STANDBY, grown, promoted, control(checkpoint="1/0"))]
        for files in (*whole, REWOUND, database(control()) | {"postgres/standby.signal": ""}):
            for identity in (None, "", "7", "8"):
                for pod in ("x-0", "x-1"):
                    self.stays(files | MARK, identity, pod=pod)

    def test_a_whole_copy_is_a_standby_before_patroni_sees_it(self):
        for files in COPY, COPY | MARK:
            volume = Volume(files)
            pg_ctl = f'#!/bin/sh\ncd {volume.folder} && test -e postgres/standby.signal && touch "$1"'
            os.chmod(volume.write("bin/pg_ctl", pg_ctl), 0o755)
            self.assertEqual(volume.look("7"), (True, False))
            self.assertEqual(volume.files(), volume.before | {"bin/pg_ctl", "postgres/standby.signal", "start", "stop"})

    def test_the_database_of_the_cluster_stays_however_young_it_is(self):
        self.stays(database(control()) | MARK, "7")

    def test_patroni_does_not_start_while_another_member_has_newer_data(self):
        script = Volume(database(STANDBY)).script("x-0")
        script["api"], script["OTHERS"] = lambda path: {"metadata": {"annotations": {"leader": "x-1"}}}, 0.5
        with self.assertRaisesRegex(SystemExit, "the newest data are in x-1"):
            script["wait_for_its_turn"]()

    def test_a_partial_database_is_put_aside_until_the_cluster_has_a_whole_one(self):
        for told in (None, "", control()):
            for pod in ("x-0", "x-1"):
                self.put_aside(database(told), "", True, pod)
            self.put_aside(database(told), None, False)
        for files in (database(None), database(control(identity="8"))):
            self.removed(files | MARK, "x-1")
        self.removed({"postgres.incomplete/PG_VERSION": "17"})

    def test_the_first_that_was_put_aside_is_kept(self):
        volume = Volume(database(control()) | MARK | {"postgres.incomplete/first": ""})
        self.assertEqual(volume.look(None), (True, False))
        self.assertEqual(volume.files(), {".unfinished", "bin/pg_controldata", "postgres.incomplete/first"})

    def test_a_shop_made_again_waits_for_the_member_that_has_the_data(self):
        self.stays(database(None) | MARK, None, done=False, pod="x-1")
        for files in PARTIAL_COPIES:
            self.stays(files, None, done=False)

    def test_only_a_member_with_the_newest_data_begins_when_a_shop_is_made_again(self):
        whole, empty = Volume(database(STANDBY)), Volume({})
        first, second, third = (f"demo-orders-0-{ordinal}" for ordinal in range(3))
        both, alone = {"leader": first, "sync_standby": second}, {"leader": first}
        for record, pod in ((both, first), (both, second), (alone, first), ({}, third), (None, third)):
            self.assertEqual(whole.newest_elsewhere(record, pod)[0], [], (record, pod))
        self.assertEqual(whole.newest_elsewhere(both, third)[0], [first, second])
        self.assertEqual(empty.newest_elsewhere(both, first)[0], [first, second])
        others, told = whole.newest_elsewhere(alone, second)
        self.assertEqual(others, [first])
        # The condition has room for this much.
        self.assertTrue(told.endswith(f"endpoints demo-orders-0-sync leader={second}") and len(told) <= 160, told)

    def test_without_a_synchronous_standby_the_last_primary_begins(self):
        volume, records = Volume(database(STANDBY)), {}
        script = volume.script("x-0")
        leader = {"metadata": {"labels": {"scope": "x"}}}

        def api(path, patch=None, method="PATCH"):
            if method == "POST":
                records.update(patch["metadata"])
            return None if patch else leader

        script["api"], os.environ["POD_NAME"] = api, "x-1"
        script["record_primary"]()
        self.assertEqual((records["name"], records["labels"]), ("demo-orders-0-sync", {"scope": "x"}))
        for pod, others in (("x-0", ["x-1"]), ("x-1", [])):
            self.assertEqual(volume.newest_elsewhere(records["annotations"], pod)[0], others)
        self.assertEqual(volume.newest_elsewhere(records["annotations"] | {"leader": "x-0"}, "x-0")[0], [])

    def test_patroni_goes_by_the_record_itself_unless_the_data_are_gone(self):
        whole, empty, running = Volume(database(STANDBY)), Volume({}), {"config": "{}"}
        first, second = "demo-payments-0-0", "demo-payments-0-1"
        both, alone = {"leader": first, "sync_standby": second}, {"leader": first}
        cases = (whole, alone, first), (whole, alone, second), (empty, alone, second), (empty, both, first)
        for volume, record, pod in cases:
            self.assertEqual(volume.newest_elsewhere(record, pod, running)[0], [], (record, pod))
        others, told = empty.newest_elsewhere(alone, first, running)
        self.assertEqual(others, [first])
        self.assertTrue("data are lost" in told and len(told) <= 160, told)

    def test_a_partial_copy_is_made_again_with_and_without_a_mark(self):
        for files in PARTIAL_COPIES:
            self.removed(files)
            self.removed(files | MARK)

    def test_a_rewound_database_needs_each_segment_from_the_timeline_that_ends_it(self):
        def missing(*files):
            told = {
                "postgres/backup_label": "START WAL LOCATION: 0/FE39E7C8 (file 0000000100000000000000FE)\n",
                "postgres/pg_wal/00000003.history": "1\t1/842290\tno target\n\n2\t1/1000000\tno target\n",
                CONTROL: "Min recovery ending loc's timeline:   3\n",
            }
            return Volume(told | {"postgres/pg_wal/" + name: "" for name in files}).script("x-0")["missing_wal"]()

        first = ["0000000100000000000000FE", "0000000100000000000000FF"]
        later = ["000000020000000100000000", "000000030000000100000001"]
        beside = ["000000010000000100000000", "000000030000000100000002"]
        self.assertIsNone(missing(*first, *later))
        for name in first + later:
            self.assertEqual(missing(*{*first, *later, *beside} - {name}), name)
        self.assertIsNone(Volume(database(STANDBY)).script("x-0")["missing_wal"]())

    def test_only_the_first_database_of_a_cluster_needs_the_consent_of_the_sentinel(self):
        for files, identity, sentinel, expected in (
            ({}, None, "exit 0", True),
            ({}, None, "exit 1", True),
            ({}, None, "exit 2", False),
            ({}, "", "kill -9 $$", False),
            ({}, "7", "exit 2", True),
            (database(control()), None, "exit 2", True),
        ):
            volume = Volume(files)
            os.chmod(volume.write("bin/shop-sentinel", "#!/bin/sh\n" + sentinel), 0o755)
            script = volume.script("x-0")
            config = {"metadata": {"annotations": {"initialize": identity}}}
            script.update(api=lambda path, config=config: config, seeming_alive=contextlib.nullcontext)
            self.assertEqual(script["may_create"](), expected, (files, identity, sentinel))

    def test_what_cannot_be_read_is_not_touched(self):
        whole = database(control()) | MARK
        wrong_checksum = 'cat "$1/global/pg_control"; echo warning >&2'
        unreadable = [Volume(whole, script) for script in ("echo error >&2; exit 1", "kill -9 $$", wrong_checksum)]
        not_executable = Volume(whole)
        os.chmod(not_executable.folder + "/bin/pg_controldata", 0o644)
        # Reading a folder fails, as reading from a broken disk does.
        broken = Volume(MARK | {CONTROL + "/x": ""})
        no_folder = Volume(MARK | {"postgres": ""})
        for volume in (*unreadable, not_executable, broken, no_folder):
            for identity in (None, "", "7"):
                with self.assertRaises(OSError):
                    volume.look(identity)
                self.assertEqual(volume.files(), volume.before)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as tempfile.tempdir:
        unittest.main(argv=sys.argv[:1], verbosity=2)
