//! The plan's decisions and real certificates together, on a clock of their own.

mod issuer;

use super::{Values, issue, read};
use crate::body::body_of;
use crate::kinds::{index_of, kind_at};
use crate::observe::certificates::Known;
use jiff::{SignedDuration, Timestamp};
use rustls::pki_types::UnixTime;
use rustls::time_provider::TimeProvider;
use rustls::{ClientConnection, Connection, ServerConnection};
use serde_json::json;
use shop_kit_tls::{Identity, Tls};
use shop_plan::certificates::{Round, Wanted};
use shop_plan::operation::certificate_renewal;
use shop_plan::{Observed, Seen, ValidatedShop, component, fixtures};
use std::sync::Arc;

const AUTHORITY: &str = "demo-authority-certificate";
const SERVER: &str = "demo-redis-certificate";
const CLIENT: &str = "demo-operator-certificate";
const GATEWAY: &str = "demo-gateway-certificate";
const HOST: &str = "demo-redis.default.svc";

/// A shop with one server.
struct World {
    shop: ValidatedShop,
    known: Known,
}

impl World {
    fn new(spec: &str) -> Self {
        let (shop, known) = (fixtures::shop_of(spec), Known::default());
        let mut world = Self { shop, known };
        assert_eq!(world.pass().round, Some(Round::Create));
        world
    }

    fn seen(&self) -> Observed {
        // As the plan makes it, and the cache keeps it.
        let plan = shop_plan::plan_with(
            &[Box::new(component::redis::Redis)],
            &self.shop,
            &fixtures::empty_world(),
        );
        let set = plan
            .unwrap()
            .objects
            .into_iter()
            .find(|object| object.kind() == "StatefulSet")
            .unwrap();
        let mut pod = set.applied().unwrap()["spec"]["template"].clone();
        pod["status"] = json!(fixtures::pod("", "", "", "").status);
        (pod["metadata"]["name"], pod["metadata"]["uid"]) = (json!("demo-redis-0"), json!("uid-demo-redis-0"));
        let kept = body_of(
            kind_at(index_of("Pod").unwrap()),
            &serde_json::from_value(pod).unwrap(),
            false,
        );
        let pod = serde_json::from_str(kept.slim()).unwrap();
        Observed {
            pods: Seen::Known(vec![pod]),
            certificates: Seen::Known(self.known.facts.clone()),
            ..fixtures::empty_world()
        }
    }

    fn pass(&mut self) -> Wanted {
        let wanted = certificate_renewal::plan(&self.shop, &component::all(&self.shop), &self.seen()).unwrap();
        for (name, values) in issue::all(&wanted, &self.known.usable, &self.known.offers, self.shop.now).unwrap() {
            self.known.learn("demo", &name, values);
        }
        wanted
    }

    fn pass_after(&mut self, minutes: i64) -> Wanted {
        self.shop.now += SignedDuration::from_mins(minutes);
        self.pass()
    }

    fn server_loads(&mut self) {
        let fingerprint = self.known.facts.issued[SERVER].certificate.fingerprint.clone();
        self.known.facts.presented = [("uid-demo-redis-0".to_owned(), Ok(fingerprint))].into();
    }

    /// Of the client and of the server.
    fn files(&self) -> [Values; 2] {
        [CLIENT, SERVER].map(|name| self.known.usable[name].clone())
    }

    /// A pass after which pods with the old files and pods with the new ones have to get along.
    fn gentle_pass(&mut self, minutes: i64) -> Option<Round> {
        let [old_client, old_server] = self.files();
        self.server_loads();
        let round = self.pass_after(minutes).round;
        let [client, server] = self.files();
        for (client, server) in [(&old_client, &server), (&client, &old_server)] {
            handshake(client, server, HOST, self.shop.now).unwrap();
        }
        round
    }

    fn give(&mut self, values: Values) -> (String, String) {
        self.known.facts.given = [("mine".to_owned(), read::given(&values))].into();
        self.known.usable.insert("mine".into(), values);
        self.pass();
        let problems = certificate_renewal::problems(&self.shop, &self.seen()).concat();
        (self.known.usable[GATEWAY]["public.crt"].clone(), problems)
    }
}

#[derive(Debug)]
struct Clock(Timestamp);

impl TimeProvider for Clock {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(self.0.as_duration().unsigned_abs()))
    }
}

fn handshake(client: &Values, server: &Values, host: &'static str, at: Timestamp) -> anyhow::Result<()> {
    let tls = |values: &Values| Tls::from(Identity::read(|key| values.get(key).cloned().ok_or(())).unwrap());
    let (mut client, mut server) = (tls(client).client_config(), tls(server).server_config()?);
    (client.time_provider, server.time_provider) = (Arc::new(Clock(at)), Arc::new(Clock(at)));
    let mut from = Connection::from(ClientConnection::new(client.into(), host.try_into()?)?);
    let mut to = Connection::from(ServerConnection::new(server.into())?);
    while from.is_handshaking() || to.is_handshaking() {
        let mut flight = Vec::new();
        from.write_tls(&mut flight)?;
        let mut flight = flight.as_slice();
        while !flight.is_empty() {
            to.read_tls(&mut flight)?;
            to.process_new_packets()?;
        }
        std::mem::swap(&mut from, &mut to);
    }
    Ok(())
}

#[test]
fn keys_are_on_the_curve_that_is_cheap_to_use() {
    let world = World::new("{}");
    for name in [AUTHORITY, SERVER] {
        let key = rcgen::KeyPair::from_pem(&world.known.usable[name]["tls.key"]).unwrap();
        assert_eq!(key.algorithm(), &rcgen::PKCS_ECDSA_P256_SHA256, "{name}");
    }
}

#[test]
fn on_any_day_of_a_year_the_operator_may_leave_for_two_weeks() {
    let (mut world, mut rounds) = (World::new("audience: {dailyActiveUsers: 10k}"), Vec::new());
    let weeks = |count: i64| SignedDuration::from_hours(count * 7 * 24);
    for _ in 0..125 {
        rounds.extend(world.gentle_pass(3 * 24 * 60));
        let [client, server] = world.files();
        handshake(&client, &server, HOST, world.shop.now + weeks(2)).unwrap();
        assert!(handshake(&client, &server, HOST, world.shop.now + weeks(5)).is_err());
    }
    assert_eq!(
        rounds,
        [Round::TrustNext, Round::SignWithNext, Round::DropFormer].repeat(2)
    );
}

#[test]
fn the_first_deadline_of_new_certificates_is_their_renewal() {
    let mut world = World::new("audience: {dailyActiveUsers: 10k}");
    world.server_loads();
    let deadlines = certificate_renewal::deadlines(&world.shop, &world.seen());
    world.shop.now = deadlines.into_iter().min().unwrap() - SignedDuration::from_secs(1);
    assert!(world.pass().secrets.values().all(|secret| !secret.is_due));
    assert!(world.pass_after(1).secrets[SERVER].is_due);
}

#[test]
fn a_round_waits_for_every_server_and_the_last_shuts_the_former_authority_out() {
    let mut world = World::new("{}");
    let [former, _] = world.files();
    world.server_loads();
    world.shop.rotate = "authority/leaked".into();
    assert_eq!(world.pass().round, Some(Round::TrustNext));
    assert!(
        world
            .pass_after(1)
            .waiting
            .unwrap()
            .ends_with("the files to reach all pods")
    );
    assert!(
        world
            .pass_after(60)
            .waiting
            .unwrap()
            .ends_with("pod demo-redis-0 to load its certificate")
    );
    assert!(certificate_renewal::problems(&world.shop, &world.seen())[0].contains("demo-redis-0 has not loaded"));
    let rounds = [0, 1, 1, 60].map(|minutes| world.gentle_pass(minutes));
    assert_eq!(rounds, [Some(Round::SignWithNext), None, Some(Round::DropFormer), None]);
    let [mut client, server] = world.files();
    assert!(handshake(&client, &server, "demo-rabbitmq.default.svc", world.shop.now).is_err());
    handshake(&client, &server, "10.0.0.1", world.shop.now).unwrap();
    client.extend(former.into_iter().filter(|(key, _)| key.starts_with("tls.")));
    assert!(handshake(&client, &server, HOST, world.shop.now).is_err());
}

#[test]
fn certificates_are_renewed_once_for_each_wish() {
    let mut world = World::new("gateway: {hostname: 10.0.0.5}");
    for (wish, is_renewed) in [
        ("", false),
        ("certificates/1", true),
        ("certificates/1", false),
        ("certificates/2", true),
        ("certificates", false),
    ] {
        let before = world.known.usable.clone();
        world.shop.rotate = wish.into();
        assert_eq!(
            (world.pass().round, *world.known.usable != before),
            (None, is_renewed),
            "{wish}"
        );
    }
    assert!(shop_plan::operation::rotate::problem(&world.shop).is_some());
}

#[test]
fn a_lost_authority_is_replaced_in_the_same_rounds_and_a_spoilt_one_is_not_believed() {
    let mut world = World::new("{}");
    let mut spoilt = world.known.usable[AUTHORITY].clone();
    spoilt.insert("tls.key".into(), world.files()[0]["tls.key"].clone());
    world.known.learn("demo", AUTHORITY, spoilt.clone());
    assert_ne!(world.known.usable[AUTHORITY], spoilt);
    world.known.forget(AUTHORITY);
    let rounds = [0, 4, 2, 2].map(|minutes| world.gentle_pass(minutes));
    assert_eq!(
        rounds,
        [
            Some(Round::TrustNext),
            Some(Round::SignWithNext),
            Some(Round::DropFormer),
            None
        ]
    );
}

#[test]
fn the_gateway_keeps_its_certificate_while_the_given_one_is_bad() {
    let mut world =
        World::new("gateway: {hostname: shop.example.com, aliases: [www.example.com], tls: {secretRef: {name: mine}}}");
    let now = world.shop.now;
    let made = |host: &str, days_left: i64| {
        let (key, mut parameters) = (
            rcgen::KeyPair::generate().unwrap(),
            rcgen::CertificateParams::new([host.into()]).unwrap(),
        );
        parameters.not_after = std::time::SystemTime::from(now + SignedDuration::from_hours(24 * days_left)).into();
        let certificate = parameters.self_signed(&key).unwrap().pem();
        Values::from([("tls.crt".into(), certificate), ("tls.key".into(), key.serialize_pem())])
    };
    let good = made("*.example.com", 90);
    assert_eq!(world.give(good.clone()), (good["tls.crt"].clone(), String::new()));
    let with = |key: &str, value: &str| Values::from_iter(good.clone().into_iter().chain([(key.into(), value.into())]));
    for (bad, words) in [
        (with("tls.key", &made("a", 90)["tls.key"]), "is not the key of"),
        (with("tls.crt", "nonsense"), "not a PEM certificate chain"),
        (Values::new(), "no key tls.crt"),
        (made("example.com", 90), "not for shop.example.com"),
        (made("shop.example.com", -1), "expired at"),
    ] {
        world.shop.rotate = format!("certificates/{words}");
        let (shown, problems) = world.give(bad);
        assert!(
            shown == good["tls.crt"] && problems.contains(words),
            "{words}: {problems}"
        );
    }
    assert!(world.give(made("*.example.com", 3)).1.contains("expires at"));
    let renewed = made("shop.example.com", 90);
    let (shown, problems) = world.give(renewed.clone());
    assert_eq!(shown, renewed["tls.crt"]);
    assert!(problems.contains("not for www.example.com"), "{problems}");
}
