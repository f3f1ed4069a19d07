//! The same with an issuer. Its answers have the shape of cert-manager's.

use super::*;
use crate::authority::request::{Answer, Request};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use rcgen::{ExtendedKeyUsagePurpose, Issuer, KeyPair};
use serde_json::Value;
use shop_api::spec::IssuerRef;

const ALL_ROUNDS: [Round; 3] = [Round::TrustNext, Round::SignWithNext, Round::DropFormer];

fn named(name: &str) -> Option<IssuerRef> {
    serde_json::from_value(json!({"name": name})).ok()
}

fn signed(request: &Request, name: &str, [root, key]: &[String; 2], now: Timestamp, serves: bool) -> Value {
    let issuer = Issuer::from_ca_cert_pem(root, KeyPair::from_pem(key).unwrap()).unwrap();
    let mut parameters = issue::parameters(
        issue::holder(name),
        request.hosts.clone(),
        now,
        certificate_renewal::LIFETIME,
    )
    .unwrap();
    parameters.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
    parameters
        .extended_key_usages
        .extend(serves.then_some(ExtendedKeyUsagePurpose::ServerAuth));
    let certificate = parameters
        .signed_by(&KeyPair::from_pem(&request.key).unwrap(), &issuer)
        .unwrap();
    let conditions = json!([{"type": "Ready", "status": "True"}]);
    json!({"conditions": conditions, "certificate": STANDARD.encode(certificate.pem()), "ca": STANDARD.encode(root)})
}

impl World {
    /// Passes that disturb no pod, between which the issuer signs with this root.
    fn settle(&mut self, root: &[String; 2]) -> Vec<Round> {
        let mut rounds = Vec::new();
        for _ in 0..14 {
            self.answer(root);
            rounds.extend(self.gentle_pass(2));
        }
        rounds
    }

    fn answer(&mut self, root: &[String; 2]) {
        let wanted = certificate_renewal::plan(&self.shop, &component::all(&self.shop), &self.seen()).unwrap();
        for (name, secret) in &wanted.secrets {
            if secret.request == shop_plan::certificates::Request::Open {
                let (request, _) = Request::new(name, &secret.hosts, wanted.issuer.as_ref().unwrap()).unwrap();
                match request.answer(&signed(&request, name, root, self.shop.now, true), self.shop.now) {
                    Answer::Signed(values) => self.known.offer(name, values),
                    other => panic!("{name}: {other:?}"),
                }
            }
        }
    }

    fn trusts_only(&self, [root, _]: &[String; 2]) -> bool {
        self.files().iter().all(|values| values["ca.crt"] == *root)
    }
}

#[test]
fn a_shop_moves_to_an_issuer_follows_its_root_and_comes_back_without_a_failed_handshake() {
    let mut world = World::new("{}");
    let [first, second] = [(); 2].map(|()| issue::own_root(world.shop.now).unwrap());
    world.shop.spec.tls.issuer_ref = named("a");
    assert_eq!(world.settle(&first), ALL_ROUNDS);
    assert!(world.trusts_only(&first) && !world.known.usable[AUTHORITY].contains_key("tls.key"));

    let before = world.files();
    assert!(
        world.settle(&second).is_empty() && world.files() == before,
        "nothing is due"
    );
    world.shop.now += SignedDuration::from_hours(11 * 24);
    assert_eq!(world.settle(&second), ALL_ROUNDS);
    assert!(world.trusts_only(&second));
    world.shop.rotate = "authority/1".into();
    assert!(world.settle(&second).is_empty());
    assert!(certificate_renewal::problems(&world.shop, &world.seen())[0].contains("still has the same root"));
    world.shop.rotate = "authority/2".into();
    assert_eq!(world.settle(&first), ALL_ROUNDS);

    world.shop.spec.tls.issuer_ref = named("same-root");
    assert_eq!(world.settle(&first), ALL_ROUNDS[..2]);
    assert!(world.trusts_only(&first) && world.files()[1]["signed-by"].contains("same-root"));
    world.shop.spec.tls.issuer_ref = None;
    assert_eq!(world.settle(&first), ALL_ROUNDS);
    assert!(!world.trusts_only(&first));
}

#[test]
fn until_an_issuer_answers_the_operator_goes_on_signing_and_a_new_shop_waits() {
    let mut world = World::new("{}");
    world.shop.spec.tls.issuer_ref = named("mistyped");
    for _ in 0..5 {
        assert_eq!(world.gentle_pass(11 * 24 * 60), None);
    }
    world.known = Known::default();
    assert!(world.pass().waits_for_issuer && world.known.usable.is_empty());
    let root = issue::own_root(world.shop.now).unwrap();
    for round in [Some(Round::Create), None] {
        world.answer(&root);
        assert_eq!(world.pass().round, round);
    }
    assert!(world.trusts_only(&root));
}

#[test]
fn an_answer_that_pods_could_not_use_is_refused() {
    let now = Timestamp::now();
    let (request, _) = Request::new(SERVER, &[HOST.to_owned()].into(), &named("a").unwrap()).unwrap();
    let [root, other, expired] =
        [0, 0, 400].map(|age| issue::own_root(now - SignedDuration::from_hours(24 * age)).unwrap());
    let good = signed(&request, SERVER, &root, now, true);
    let with_root =
        |root: Value| json!({"conditions": good["conditions"], "certificate": good["certificate"], "ca": root});
    let denied = json!({"conditions": [{"type": "Denied", "status": "True", "message": "no policy allows it"}]});
    for (status, words) in [
        (with_root(Value::Null), "does not provide its root"),
        (with_root(good["certificate"].clone()), "exactly one root"),
        (
            with_root(STANDARD.encode(&other[0]).into()),
            "cannot be used with its root",
        ),
        (
            signed(&request, SERVER, &root, now, false),
            "cannot be used with its root",
        ),
        (signed(&request, CLIENT, &root, now, true), "other names"),
        (
            signed(&request, SERVER, &expired, now, true),
            "its root is valid only until",
        ),
        (denied, "no policy allows it"),
    ] {
        let answer = request.answer(&status, now);
        assert!(
            matches!(&answer, Answer::Refused(why) if why.contains(words)),
            "{words}: {answer:?}"
        );
    }
    assert!(matches!(request.answer(&Value::Null, now), Answer::Pending(_)));
}

#[test]
fn a_root_that_ends_before_its_certificates_is_asked_after_in_time() {
    let mut world = World::new("{}");
    let [old, new] =
        [354, 0].map(|age| issue::own_root(world.shop.now - SignedDuration::from_hours(24 * age)).unwrap());
    world.shop.spec.tls.issuer_ref = named("a");
    world.settle(&old);
    assert!(
        certificate_renewal::problems(&world.shop, &world.seen())[0].contains("the root of issuer.cert-manager.io/a")
    );
    world.shop.now += SignedDuration::from_hours(3 * 24);
    assert_eq!(world.settle(&new), ALL_ROUNDS);
}

#[test]
fn a_server_is_known_by_the_first_certificate_of_its_chain() {
    let [client, mut server] = World::new("{}").files();
    let alone = read::issued(&server).unwrap().certificate;
    server.entry("tls.crt".into()).or_default().push_str(&client["ca.crt"]);
    let chained = read::issued(&server).unwrap().certificate;
    assert!(chained.fingerprint == alone.fingerprint && chained != alone);
}
