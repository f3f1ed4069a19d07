//! Codes of an authenticator app (RFC 6238), and recovery codes.

use sha2::{Digest, Sha256};
use shop_contract::api::user::SecondFactorKey;
use totp_rs::{Builder, Secret};

const RECOVERY_CODES: usize = 10;

/// 160 bits (RFC 4226, section 4).
pub fn new_secret() -> [u8; 20] {
    rand::random()
}

pub fn key(secret: [u8; 20], shop: &str, email: &str) -> Result<SecondFactorKey, String> {
    // A colon separates the two.
    let [shop, email] = [shop, email].map(|it| it.replace(':', ""));
    let totp = builder(secret)
        .with_issuer(Some(shop))
        .with_account_name(email)
        .build_noncompliant();
    Ok(SecondFactorKey {
        secret: totp.secret().to_base32(),
        url: totp.to_url().map_err(|error| error.to_string())?,
    })
}

/// The time step of a right code: that of `now`, the one before or the one after.
pub fn step_of(secret: [u8; 20], code: &str, now: u64) -> Option<i64> {
    builder(secret)
        .build_noncompliant()
        .check(&plain(code), now)?
        .try_into()
        .ok()
}

/// 80 bits each, so that a fast hash will do.
pub fn new_recovery_codes() -> Vec<String> {
    let code = |_| rand::random::<[u16; 5]>().map(|it| format!("{it:04x}")).join("-");
    (0..RECOVERY_CODES).map(code).collect()
}

pub fn recovery_hash(code: &str) -> Vec<u8> {
    Sha256::digest(plain(code)).to_vec()
}

fn builder(secret: [u8; 20]) -> Builder {
    Builder::new().with_secret(Secret::new_stack(secret)).with_skew(1)
}

fn plain(code: &str) -> String {
    code.to_lowercase().replace([' ', '-'], "")
}

#[cfg(test)]
mod tests {
    /// RFC 6238, appendix B.
    #[test]
    fn a_code_holds_for_its_step_and_the_two_beside_it() {
        let at = |now| super::step_of(*b"12345678901234567890", "081 804", now);
        assert_eq!([1_111_111_109, 1_111_111_139].map(at), [Some(0x235_23EC); 2]);
        assert_eq!(at(1_111_111_140), None);
    }
}
