//! Amounts as people read them. The shop counts minor units, of which a currency has none, 100 or more to its unit.

/// ISO 4217, without funds and metals.
const ALL: &str = "\
    AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BHD BIF BMD BND BOB BRL BSD BTN BWP BYN BZD CAD CDF CHF CLP CNY \
    COP CRC CUP CVE CZK DJF DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GNF GTQ GYD HKD HNL HTG HUF IDR \
    ILS INR IQD IRR ISK JMD JOD JPY KES KGS KHR KMF KPW KRW KWD KYD KZT LAK LBP LKR LRD LSL LYD MAD MDL MGA MKD MMK \
    MNT MOP MRU MUR MVR MWK MXN MYR MZN NAD NGN NIO NOK NPR NZD OMR PAB PEN PGK PHP PKR PLN PYG QAR RON RSD RUB RWF \
    SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD SSP STN SVC SYP SZL THB TJS TMT TND TOP TRY TTD TWD TZS UAH UGX USD UYU \
    UZS VED VES VND VUV WST XAF XCD XCG XOF XPF YER ZAR ZMW ZWG";
/// ISO 4217: currencies whose minor unit is not a hundredth, with the number of decimals.
pub const DECIMALS: [(&str, usize); 23] = [
    ("BHD", 3),
    ("BIF", 0),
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
    ("VND", 0),
    ("VUV", 0),
    ("XAF", 0),
    ("XOF", 0),
    ("XPF", 0),
];
/// Of all others.
const USUAL_DECIMALS: usize = 2;

pub const RULE: &str = "must be a currency's three capital letters (ISO 4217), such as EUR";

pub fn exists(code: &str) -> bool {
    code.len() == 3 && !code.contains(' ') && ALL.contains(code)
}

/// For example `12.90 EUR` or `500 JPY`.
pub fn format(minor: i64, currency: &str) -> String {
    format!("{} {currency}", decimal(minor, currency))
}

/// For example `12.90`.
pub fn decimal(minor: i64, currency: &str) -> String {
    let decimals = decimals(currency);
    let sign = if minor < 0 { "-" } else { "" };
    let digits = format!("{:0width$}", minor.unsigned_abs(), width = decimals + 1);
    let (units, rest) = digits.split_at(digits.len() - decimals);
    let point = if rest.is_empty() { "" } else { "." };
    format!("{sign}{units}{point}{rest}")
}

/// The minor units of `12.90` or `12,9`. Nothing is rounded, and what may be grouped by thousands, as `1,000` is, is refused.
pub fn parse(text: &str, currency: &str) -> Option<i64> {
    let (decimals, (units, rest)) = (decimals(currency), text.split_once(['.', ',']).unwrap_or((text, "")));
    let may_be_grouped = rest.len() > 2 && (text.contains(',') || decimals < 3);
    let rest = rest.trim_end_matches('0');
    let digits = format!("{units}{rest:0<decimals$}");
    let is_plain = !units.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    let is_exact = rest.len() <= decimals && !may_be_grouped;
    digits.parse().ok().filter(|_| is_plain && is_exact)
}

fn decimals(currency: &str) -> usize {
    let known = DECIMALS.iter().find(|(code, _)| *code == currency);
    known.map_or(USUAL_DECIMALS, |(_, decimals)| *decimals)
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
            assert_eq!(
                parse(&decimal(minor, currency), currency),
                (minor >= 0).then_some(minor)
            );
        }
    }

    #[test]
    fn an_amount_is_read_exactly_or_not_at_all() {
        assert_eq!(parse("12,9", "EUR"), Some(1290));
        assert_eq!(parse("12", "EUR"), Some(1200));
        assert_eq!(parse("500.00", "JPY"), Some(500));
        assert_eq!(parse("500.50", "JPY"), None);
        assert_eq!(parse("1,000", "KWD"), None);
        for text in [
            "",
            "1,000",
            "1.000",
            "1.999",
            "1,000.00",
            "+1",
            "1e3",
            "€1",
            ".5",
            "99999999999999999999",
        ] {
            assert_eq!(parse(text, "EUR"), None, "{text}");
        }
    }
}
