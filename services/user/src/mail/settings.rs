//! The mail server, read from the environment the operator sets. Without a host there is none.

use lettre::message::Mailbox;
use lettre::transport::smtp::client::Certificate;
use shop_contract::env;
use shop_kit_config::{Env, Secret};
use std::num::NonZeroU16;
use std::str::FromStr;
use std::time::Duration;

/// Exchange Online allows no more.
const DEFAULT_CONNECTIONS: NonZeroU16 = NonZeroU16::new(3).expect("3 is not zero");
/// Mails per second.
const LOWEST_RATE: f64 = 0.001;

#[derive(Clone)]
pub struct MailSettings {
    pub letterhead: Letterhead,
    pub server: Option<MailServer>,
}

#[derive(Clone, Default)]
pub struct Letterhead {
    pub shop: String,
    /// Without a slash at its end.
    pub storefront_url: Option<String>,
}

#[derive(Clone)]
pub struct MailServer {
    pub host: String,
    pub port: u16,
    pub tls: Tls,
    pub login: Option<(String, Secret)>,
    /// Of an authority of one's own, trusted beside the public ones.
    pub authority: Option<Certificate>,
    pub from: Mailbox,
    pub limits: SendingLimits,
}

/// The limits of one process.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SendingLimits {
    /// The shortest time between two mails.
    pub interval: Option<Duration>,
    pub connections: NonZeroU16,
    /// How long the server may take to confirm a mail that it has received. Giving up early causes duplicates
    /// (RFC 5321, section 4.5.3.2.6).
    pub final_reply: Duration,
}

impl Default for SendingLimits {
    fn default() -> Self {
        Self {
            interval: None,
            connections: DEFAULT_CONNECTIONS,
            final_reply: Duration::from_secs(5 * 60),
        }
    }
}

impl SendingLimits {
    fn read(env: &Env) -> Option<Self> {
        let connections = env.parsed_or(env::SMTP_CONNECTIONS, DEFAULT_CONNECTIONS);
        let rate = env.parsed_or(env::SMTP_RATE, f64::INFINITY)?;
        if rate.is_nan() || rate < LOWEST_RATE {
            env.problem(
                env::SMTP_RATE,
                format!("is `{rate}`: must be at least {LOWEST_RATE} mails per second"),
            );
            return None;
        }
        Some(Self {
            interval: rate.is_finite().then(|| Duration::from_secs_f64(rate.recip())),
            connections: connections?,
            ..Self::default()
        })
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tls {
    /// In the clear: only to a server on the same machine or in a trusted network.
    None,
    StartTls,
    Tls,
}

impl Tls {
    /// RFC 6409 and RFC 8314.
    fn port(self) -> u16 {
        match self {
            Self::None => 25,
            Self::StartTls => 587,
            Self::Tls => 465,
        }
    }
}

impl FromStr for Tls {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "none" => Ok(Self::None),
            "starttls" => Ok(Self::StartTls),
            "tls" => Ok(Self::Tls),
            _ => Err("must be none, starttls or tls"),
        }
    }
}

impl MailSettings {
    pub fn read(env: &Env) -> Option<Self> {
        let server = match env.optional(env::SMTP_HOST) {
            None => None,
            Some(host) => Some(MailServer::read(env, host)?),
        };
        let sender = server.as_ref().and_then(|it| it.from.name.clone());
        let letterhead = Letterhead {
            shop: sender
                .or_else(|| env.optional(env::SHOP))
                .unwrap_or_else(|| "shop".to_owned()),
            storefront_url: env
                .optional(env::STOREFRONT_URL)
                .map(|it| it.trim_end_matches('/').to_owned()),
        };
        Some(Self { letterhead, server })
    }
}

impl MailServer {
    fn read(env: &Env, host: String) -> Option<Self> {
        let tls = env.parsed_or(env::SMTP_TLS, Tls::StartTls);
        let port = env.parsed_or(env::SMTP_PORT, tls.unwrap_or(Tls::StartTls).port());
        let login = match env.optional(env::SMTP_USER) {
            None => Some(None),
            Some(user) => env.secret(env::SMTP_PASSWORD).map(|password| Some((user, password))),
        };
        let (authority, from, limits) = (authority(env), sender(env), SendingLimits::read(env));
        Some(Self {
            host,
            port: port?,
            tls: tls?,
            login: login?,
            authority: authority?,
            from: from?,
            limits: limits?,
        })
    }
}

/// Its name need not be quoted, whatever it holds.
fn sender(env: &Env) -> Option<Mailbox> {
    let text = env.text(env::SMTP_FROM)?;
    let unquoted = || {
        let (name, address) = text.strip_suffix('>')?.rsplit_once('<')?;
        Some(Mailbox::new(Some(name.trim().to_owned()), address.parse().ok()?))
    };
    text.parse()
        .ok()
        .or_else(unquoted)
        .or_else(|| env.parsed(env::SMTP_FROM))
}

/// `None` is a problem, `Some(None)` only public authorities.
fn authority(env: &Env) -> Option<Option<Certificate>> {
    let Some(text) = env.optional(env::SMTP_AUTHORITY) else {
        return Some(None);
    };
    match Certificate::from_pem(text.as_bytes()) {
        // What holds no certificate at all reads as an empty list.
        Ok(certificate) if text.contains("-----BEGIN CERTIFICATE-----") => Some(Some(certificate)),
        Ok(_) | Err(_) => {
            env.problem(env::SMTP_AUTHORITY, "holds no certificate: must be PEM");
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(pairs: &[(&'static str, &str)]) -> Result<MailSettings, String> {
        let env = Env::of(pairs.iter().map(|(name, value)| (*name, (*value).to_owned())));
        let settings = MailSettings::read(&env);
        env.finish(settings).map_err(|error| error.to_string())
    }

    #[test]
    fn without_a_host_there_is_no_server() {
        assert!(read(&[]).unwrap().server.is_none());
    }

    #[test]
    fn a_server_needs_a_sender_and_a_password_for_its_user() {
        let error = read(&[
            ("SHOP_SMTP_HOST", "mail"),
            ("SHOP_SMTP_USER", "shop"),
            ("SHOP_SMTP_TLS", "ssl"),
            ("SHOP_SMTP_AUTHORITY", "mail.example.com"),
            ("SHOP_SMTP_RATE", "0"),
            ("SHOP_SMTP_CONNECTIONS", "0"),
        ]);
        let error = error.err().unwrap();
        for name in [
            "SHOP_SMTP_FROM is not set",
            "SHOP_SMTP_PASSWORD is not set",
            "SHOP_SMTP_TLS is `ssl`",
            "SHOP_SMTP_AUTHORITY holds no certificate",
            "SHOP_SMTP_RATE is `0`",
            "SHOP_SMTP_CONNECTIONS is `0`",
        ] {
            assert!(error.contains(name), "{error}");
        }
    }

    #[test]
    fn the_rate_and_the_connections_have_defaults() {
        let server = [("SHOP_SMTP_HOST", "mail"), ("SHOP_SMTP_FROM", "shop@example.com")];
        let limits = |more: &[(&'static str, &str)]| {
            let limits = read(&[&server[..], more].concat()).unwrap().server.unwrap().limits;
            (limits.interval, limits.connections.get())
        };
        assert_eq!(limits(&[]), (None, 3));
        let given = [("SHOP_SMTP_RATE", "0.5"), ("SHOP_SMTP_CONNECTIONS", "8")];
        assert_eq!(limits(&given), (Some(Duration::from_secs(2)), 8));
    }

    #[test]
    fn the_domain_of_the_sender_may_contain_an_underscore() {
        assert!(read(&[("SHOP_SMTP_HOST", "mail"), ("SHOP_SMTP_FROM", "shop@my_host.local")]).is_ok());
    }

    #[test]
    fn the_port_follows_from_the_protection() {
        let from = ("SHOP_SMTP_FROM", "Shop <shop@example.com>");
        let server = |tls| read(&[("SHOP_SMTP_HOST", "mail"), ("SHOP_SMTP_TLS", tls), from]);
        let port = |tls| server(tls).unwrap().server.unwrap().port;
        assert_eq!((port("none"), port("starttls"), port("tls")), (25, 587, 465));
    }
}
