//! Amounts as people read them. The shop counts minor units, of which a currency has none, 100 or more to its unit.

/// ISO 4217: currencies whose minor unit is not a hundredth, with the number of decimals.
const DECIMALS: [(&str, usize); 25] = [
    ("BHD", 3),
    ("BIF", 0),
    ("CLF", 4),
    ("CLP", 0),
    ("DJF", 0),
    ("GNF", 0),
    ("IQD", 3),
    ("ISK", 0),
    ("JOD", 3),
    ("JPY", 0),
    ("KMF", 0),
    ("KRW", 0),
    ("KWD", 3),
    ("LYD", 3),
    ("OMR", 3),
    ("PYG", 0),
    ("RWF", 0),
    ("TND", 3),
    ("UGX", 0),
    ("UYI", 0),
    ("UYW", 4),
    ("VND", 0),
    ("VUV", 0),
    ("XAF", 0),
    ("XOF", 0),
];
/// Of all others.
const USUAL_DECIMALS: usize = 2;

/// For example `12.90 EUR` or `500 JPY`.
pub fn format(minor: i64, currency: &str) -> String {
    let known = DECIMALS.iter().find(|(code, _)| *code == currency);
    let decimals = known.map_or(USUAL_DECIMALS, |(_, decimals)| *decimals);
    let sign = if minor < 0 { "-" } else { "" };
    let digits = format!("{:0width$}", minor.unsigned_abs(), width = decimals + 1);
    let (units, rest) = digits.split_at(digits.len() - decimals);
    let point = if rest.is_empty() { "" } else { "." };
    format!("{sign}{units}{point}{rest} {currency}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_currency_has_its_decimals() {
        for (minor, currency, text) in [
            (1290, "EUR", "12.90 EUR"),
            (5, "EUR", "0.05 EUR"),
            (-1201, "USD", "-12.01 USD"),
            (0, "EUR", "0.00 EUR"),
            (500, "JPY", "500 JPY"),
            (0, "JPY", "0 JPY"),
            (1500, "KWD", "1.500 KWD"),
        ] {
            assert_eq!(format(minor, currency), text);
        }
    }
}
