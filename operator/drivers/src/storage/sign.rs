//! Signature version 4 of S3, in the headers of a request: it proves who asks without telling the secret key. Does no input
//! or output.

use super::AccessKey;
use hmac::{Hmac, KeyInit, Mac};
use http::header::{AUTHORIZATION, HOST, InvalidHeaderValue};
use http::{HeaderValue, Request};
use jiff::Timestamp;
use sha2::{Digest, Sha256};

const SIGNED_HEADERS: &str = "host;x-amz-content-sha256;x-amz-date";

/// The request's query must be encoded and in the order of its names. An access key with characters that no header can have
/// is refused.
pub fn sign(
    request: &mut Request<String>,
    key: &AccessKey,
    region: &str,
    at: Timestamp,
) -> Result<(), InvalidHeaderValue> {
    let (uri, method) = (request.uri(), request.method());
    let host = uri.authority().map(ToString::to_string).unwrap_or_default();
    let (path, query) = (uri.path(), uri.query().unwrap_or_default());
    let time = at.strftime("%Y%m%dT%H%M%SZ").to_string();
    let day = at.strftime("%Y%m%d").to_string();
    let body = digest(request.body());
    let canonical = format!(
        "{method}\n{path}\n{query}\nhost:{host}\nx-amz-content-sha256:{body}\nx-amz-date:{time}\n\n{SIGNED_HEADERS}\n{body}"
    );
    let scope = [day.as_str(), region, "s3", "aws4_request"];
    let text = format!("AWS4-HMAC-SHA256\n{time}\n{}\n{}", scope.join("/"), digest(&canonical));
    let secret = format!("AWS4{}", key.secret).into_bytes();
    let derived = scope.iter().fold(secret, |key, part| mac(&key, part));
    let signature = hex(&mac(&derived, &text));
    let authorization = format!(
        "AWS4-HMAC-SHA256 Credential={}/{},SignedHeaders={SIGNED_HEADERS},Signature={signature}",
        key.id,
        scope.join("/")
    );
    let headers = request.headers_mut();
    headers.insert(HOST, HeaderValue::try_from(host)?);
    headers.insert("x-amz-content-sha256", HeaderValue::try_from(body)?);
    headers.insert("x-amz-date", HeaderValue::try_from(time)?);
    headers.insert(AUTHORIZATION, HeaderValue::try_from(authorization)?);
    Ok(())
}

fn mac(key: &[u8], text: &str) -> Vec<u8> {
    let mut mac = Hmac::<Sha256>::new_from_slice(key).expect("HMAC takes a key of any length");
    mac.update(text.as_bytes());
    mac.finalize().into_bytes().to_vec()
}

fn digest(text: &str) -> String {
    hex(&Sha256::digest(text))
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example "Get Bucket (List Objects)" of Amazon's documentation.
    #[test]
    fn a_signature_is_as_the_documentation_says() {
        let uri = "https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J";
        let mut request = Request::get(uri).body(String::new()).unwrap();
        let key = AccessKey {
            id: "AKIAIOSFODNN7EXAMPLE".into(),
            secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY".into(),
        };
        let at = "2013-05-24T00:00:00Z".parse().unwrap();
        sign(&mut request, &key, "us-east-1", at).unwrap();
        let signed = request.headers()[AUTHORIZATION].to_str().unwrap();
        let signature = "Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7";
        assert!(signed.ends_with(signature), "{signed}");
    }
}
