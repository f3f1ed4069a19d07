//! The synthetic customers, one per shard of `orders`. They follow from the shop's synthetic key alone, so that any process
//! of the operator finds those registered before, and a new key has customers of its own.

use crate::{Client, Error, StatusCode};
use sha2::{Digest, Sha256};
use shop_contract::api::RegisterUser;
use shop_contract::bucket::bucket_of;
use shop_contract::probe::SYNTHETIC_EMAIL_DOMAIN;
use shop_contract::shard_map::ShardMap;
use uuid::Uuid;

/// Tries before giving up; a shard with a single bucket needs about a thousand.
const TRIES: u32 = 100_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntheticCustomer {
    pub id: Uuid,
    pub email: String,
    pub password: String,
}

/// The customer of a shard; `None` when no bucket lies in it.
pub fn customer_of(map: &ShardMap, shard: u16, synthetic_key: &str) -> Option<SyntheticCustomer> {
    let hash = |purpose: &str, attempt: u32| hash(&[purpose, &shard.to_string(), &attempt.to_string(), synthetic_key]);
    let id = (0..TRIES)
        .map(|attempt| uuid::Builder::from_random_bytes(first_half(hash("id", attempt))).into_uuid())
        .find(|id| map.shard_of(bucket_of(*id)).is_some_and(|found| found.index == shard))?;
    Some(SyntheticCustomer {
        id,
        email: format!("{}@{SYNTHETIC_EMAIL_DOMAIN}", hex(&first_half(hash("email", 0)))),
        password: hex(&hash("password", 0)),
    })
}

impl Client {
    /// The same shop for this customer, who is registered when nobody can log in. It needs the synthetic key.
    pub async fn as_synthetic(&self, customer: &SyntheticCustomer) -> Result<Self, Error> {
        let session = match self.log_in(&customer.email, &customer.password).await {
            Err(error) if error.status == Some(StatusCode::UNAUTHORIZED) => {
                let account = RegisterUser {
                    email: customer.email.clone(),
                    password: customer.password.clone(),
                    name: "Synthetic customer".to_owned(),
                    id: Some(customer.id),
                };
                match self.register(&account, Uuid::new_v4()).await {
                    Err(error) if error.status != Some(StatusCode::CONFLICT) => return Err(error),
                    _ => self.log_in(&customer.email, &customer.password).await?,
                }
            }
            answer => answer?,
        };
        Ok(self.with_token(&session.access_token))
    }
}

fn hash(parts: &[&str]) -> [u8; 32] {
    let mut hash = Sha256::new();
    for part in parts {
        hash.update(part.as_bytes());
        hash.update([0]);
    }
    hash.finalize().into()
}

fn first_half(hash: [u8; 32]) -> [u8; 16] {
    std::array::from_fn(|index| hash[index])
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use shop_contract::shard_map::Address;

    fn map() -> ShardMap {
        let address = || Address {
            host: "h".into(),
            port: 1,
        };
        ShardMap::even(1, 16, |_| (address(), address()))
    }

    #[test]
    fn every_shard_has_its_own_customer_and_always_the_same() {
        let map = map();
        for shard in 0..16 {
            let customer = customer_of(&map, shard, "key").expect("each shard has buckets");
            let found = map.shard_of(bucket_of(customer.id)).map(|found| found.index);
            assert_eq!(found, Some(shard));
            assert_eq!(Some(&customer), customer_of(&map, shard, "key").as_ref());
        }
        assert_eq!(customer_of(&map, 16, "key"), None);
    }

    /// The password of the old one is lost with the old key.
    #[test]
    fn a_new_key_has_new_customers() {
        let customer = |key| customer_of(&map(), 0, key).expect("the shard has buckets");
        let (old, new) = (customer("old"), customer("new"));
        assert!(old.id != new.id && old.email != new.email && old.password != new.password);
    }
}
