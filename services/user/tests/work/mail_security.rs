//! Mail servers with encryption and log-in, and what becomes of mails when they refuse either.

use crate::mails::{SENT, keep, metrics};
use crate::mailserver::{Security, TestMail, header};
use crate::setup::Setup;
use shop_kit_config::Secret;
use shop_user::mail::{MailServer, Smtp, Tls, send_due};

const UNTRIED: &str = "select count(*) from user_mails where state = 'waiting' and attempts = 0";
const DUE_NOW: &str = "update user_mails set due_at = now()";

fn security(tls: Tls) -> Security {
    Security {
        tls,
        password: Some("correct horse"),
    }
}

/// The same server, called in another way.
fn called(mail: &TestMail, change: impl FnOnce(&mut MailServer)) -> Smtp {
    let mut server = mail.settings().server.unwrap();
    change(&mut server);
    Smtp::new(&Default::default(), &server).unwrap()
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn mails_go_encrypted_and_after_a_log_in() {
    for tls in [Tls::StartTls, Tls::Tls] {
        let (setup, mail) = (Setup::start().await, TestMail::with(security(tls)));
        keep(&setup, "ada@example.com", 20).await;
        send_due(&setup.pool(0), &mail.smtp(), &metrics()).await.unwrap();
        assert_eq!(setup.count(0, SENT).await, 20, "{tls:?}");
        let mails = mail.mails();
        assert_eq!(mails.len(), 20);
        for mail in mails {
            assert_eq!(
                (header(&mail, "X-Encrypted").as_str(), header(&mail, "X-User").as_str()),
                ("yes", "shop")
            );
        }
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn with_a_wrong_password_no_mail_is_lost_or_gives_up() {
    for tls in [Tls::StartTls, Tls::Tls] {
        let (setup, mail) = (Setup::start().await, TestMail::with(security(tls)));
        keep(&setup, "ada@example.com", 40).await;
        let wrong = called(&mail, |server| {
            server.login = Some(("shop".to_owned(), Secret::new("battery")))
        });
        let nobody = called(&mail, |server| server.login = None);
        for smtp in [wrong, nobody] {
            for _ in 0..3 {
                send_due(&setup.pool(0), &smtp, &metrics()).await.unwrap();
                setup.execute(0, DUE_NOW).await;
            }
            assert_eq!((setup.count(0, UNTRIED).await, mail.mails().len()), (40, 0), "{tls:?}");
        }
        let reported =
            "select count(*) from user_mails where detail like '%does not let the shop in, look at the Secret%'";
        assert!(setup.count(0, reported).await > 0, "{tls:?}");
        while send_due(&setup.pool(0), &mail.smtp(), &metrics())
            .await
            .unwrap()
            .has_more
        {}
        assert_eq!((setup.count(0, SENT).await, mail.mails().len()), (40, 40), "{tls:?}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_refused_log_in_is_reported_with_the_name_but_not_the_password() {
    let (setup, mail) = (Setup::start().await, TestMail::with(security(Tls::StartTls)));
    keep(&setup, "ada@example.com", 1).await;
    let wrong = called(&mail, |server| {
        server.login = Some(("shop".to_owned(), Secret::new("battery")))
    });
    send_due(&setup.pool(0), &wrong, &metrics()).await.unwrap();
    let reported = "select count(*) from user_mails where detail like '%does not let the shop in%535%' \
                and detail not like '%battery%'";
    assert_eq!(setup.count(0, reported).await, 1);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_server_without_a_trusted_certificate_gets_neither_password_nor_mail() {
    for tls in [Tls::StartTls, Tls::Tls] {
        let (setup, mail) = (Setup::start().await, TestMail::with(security(tls)));
        keep(&setup, "ada@example.com", 1).await;
        let untrusted = called(&mail, |server| server.authority = None);
        send_due(&setup.pool(0), &untrusted, &metrics()).await.unwrap();
        let reported = "select count(*) from user_mails where state = 'waiting' and attempts = 0 \
                    and detail ilike '%certificate%'";
        assert_eq!((setup.count(0, reported).await, mail.mails().len()), (1, 0), "{tls:?}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_server_that_does_not_encrypt_gets_nothing_in_clear() {
    let (setup, mail) = (Setup::start().await, TestMail::start());
    keep(&setup, "ada@example.com", 1).await;
    let careful = called(&mail, |server| server.tls = Tls::StartTls);
    send_due(&setup.pool(0), &careful, &metrics()).await.unwrap();
    assert_eq!((setup.count(0, UNTRIED).await, mail.mails().len()), (1, 0));
}
