//! What the services and the gateway ask of an access token, beside its signature.

pub const ISSUER: &str = "shop";
pub const AUDIENCE: &str = "shop";
