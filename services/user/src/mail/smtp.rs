//! Hands one mail to the mail server and tells its answer: accepted, refused for good, or deferred. A server that
//! cannot be reached or does not let us log in is no failure of the mail.

use super::message::message;
use super::settings::{Letterhead, MailServer, Tls};
use crate::store::mail::Mail;
use lettre::message::Mailbox;
use lettre::transport::smtp::PoolConfig;
use lettre::transport::smtp::authentication::Credentials;
use lettre::transport::smtp::client::{Tls as Protection, TlsParameters};
use lettre::{AsyncSmtpTransport, AsyncTransport, Tokio1Executor};
use shop_kit_telemetry::trace::{Span, SpanKind};
use std::time::Duration;

/// One mail, connecting included.
pub(super) const TIMEOUT: Duration = Duration::from_secs(10);
const CONNECTIONS: u32 = 4;
/// The server does not understand a command: that need not be the fault of the mail (RFC 5321, 4.2.3).
const NOT_UNDERSTOOD: [&str; 4] = ["500", "502", "503", "504"];
/// Replies to a log-in (RFC 4954): wanted, too weak, wrong, not without encryption; 454 says "not now".
const LOGIN_REFUSED: [&str; 5] = ["530", "534", "535", "538", "454"];

/// Cloning shares the connections.
#[derive(Clone)]
pub struct Smtp {
    transport: AsyncSmtpTransport<Tokio1Executor>,
    from: Mailbox,
    letterhead: Letterhead,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    Accepted,
    Refused(String),
    /// This mail only, for now.
    Deferred(String),
    /// The same would happen to any mail.
    Unavailable(String),
}

impl Smtp {
    pub fn new(letterhead: &Letterhead, server: &MailServer) -> Result<Self, String> {
        let parameters = || {
            let mut parameters = TlsParameters::builder(server.host.clone());
            if let Some(authority) = &server.authority {
                parameters = parameters.add_root_certificate(authority.clone());
            }
            parameters.build().map_err(|error| format!("TLS: {error}"))
        };
        let protection = match server.tls {
            Tls::None => Protection::None,
            Tls::StartTls => Protection::Required(parameters()?),
            Tls::Tls => Protection::Wrapper(parameters()?),
        };
        let mut builder = AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(&server.host)
            .port(server.port)
            .tls(protection)
            .timeout(Some(TIMEOUT))
            .pool_config(PoolConfig::new().max_size(CONNECTIONS));
        if let Some((user, password)) = &server.login {
            builder = builder.credentials(Credentials::new(user.clone(), password.expose().to_owned()));
        }
        Ok(Self {
            transport: builder.build(),
            from: server.from.clone(),
            letterhead: letterhead.clone(),
        })
    }

    /// `token` is that of its link.
    pub(super) async fn send(&self, mail: &Mail, token: Option<&str>) -> Answer {
        let mut span = Span::start(SpanKind::Client, mail.cause, "send mail")
            .order(mail.data.order_id)
            .with("peer.service", "mail-server")
            .with("mail.kind", &mail.kind);
        let answer = self.hand_over(mail, token).await;
        match &answer {
            Answer::Accepted => {}
            Answer::Refused(detail) => span.fail("refused", detail),
            Answer::Deferred(detail) => span.fail("deferred", detail),
            Answer::Unavailable(detail) => span.fail("unavailable", detail),
        }
        answer
    }

    async fn hand_over(&self, mail: &Mail, token: Option<&str>) -> Answer {
        let message = match message(&self.letterhead, &self.from, mail, token) {
            Ok(message) => message,
            Err(detail) => return Answer::Refused(detail),
        };
        match tokio::time::timeout(TIMEOUT, self.transport.send(message)).await {
            Ok(Ok(_)) => Answer::Accepted,
            Ok(Err(error)) => self.answer(&error),
            Err(_) => Answer::Unavailable(format!("no answer within {} s", TIMEOUT.as_secs())),
        }
    }

    fn answer(&self, error: &lettre::transport::smtp::Error) -> Answer {
        let code = error.status().map(|code| code.to_string()).unwrap_or_default();
        let detail = match std::error::Error::source(error) {
            Some(source) => format!("{error}: {source}"),
            None => error.to_string(),
        };
        // A policy, such as "relay access denied" (RFC 3463, 3.8), which somebody may put right.
        let may_pass = NOT_UNDERSTOOD.contains(&code.as_str()) || detail.contains(" 5.7.");
        if LOGIN_REFUSED.contains(&code.as_str()) {
            // The user is not named: with some providers it is an API token.
            Answer::Unavailable(format!("it does not let the shop in, look at the Secret: {detail}"))
        } else if (error.is_transient() && code != "421") || may_pass {
            Answer::Deferred(detail)
        } else if error.is_permanent() || detail.contains("SMTPUTF8") {
            Answer::Refused(detail)
        } else {
            Answer::Unavailable(detail)
        }
    }
}
