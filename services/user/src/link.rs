//! The tokens of links in mails: base64url of the account, which finds the shard, and 32 random bytes.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sha2::{Digest, Sha256};
use uuid::Uuid;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    ConfirmEmail,
    ResetPassword,
}

impl Purpose {
    /// Also that of the storefront's page, below `/account`.
    pub fn name(self) -> &'static str {
        match self {
            Self::ConfirmEmail => "confirm-email",
            Self::ResetPassword => "reset-password",
        }
    }

    pub fn lifetime_hours(self) -> i32 {
        match self {
            Self::ConfirmEmail => 24,
            Self::ResetPassword => 1,
        }
    }
}

pub struct LinkToken {
    pub user: Uuid,
    secret: [u8; 32],
}

impl LinkToken {
    pub fn new(user: Uuid) -> Self {
        Self {
            user,
            secret: rand::random(),
        }
    }

    pub fn parse(text: &str) -> Option<Self> {
        let bytes = URL_SAFE_NO_PAD.decode(text.trim()).ok()?;
        let (user, secret) = bytes.split_first_chunk()?;
        Some(Self {
            user: Uuid::from_bytes(*user),
            secret: secret.try_into().ok()?,
        })
    }

    pub fn text(&self) -> String {
        URL_SAFE_NO_PAD.encode([&self.user.as_bytes()[..], &self.secret].concat())
    }

    pub fn hash(&self) -> Vec<u8> {
        Sha256::digest(self.secret).to_vec()
    }
}
