//! The encodings, separators, number formats and languages in which spreadsheets save product files.

use crate::catalogue::Catalogue;
use crate::files::{all, imported, status_of, summary};
use crate::real_files::messages;
use serde_json::json;

const CLEAN: &str = "Handle,Title,Body (HTML),Option1 Name,Option1 Value,Variant SKU,Variant Price,Published
bowl,Café Bowl,\"Schön glasiert,
für Müsli\",Größe,Groß,B-1,1234.50,TRUE
bowl,,,,Klein,B-2,7.00,
jug,Jug,,,,J-1,1200,FALSE
";

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn every_way_of_saving_a_file_gives_the_same_products() {
    let shop = Catalogue::uncached().await;
    assert_eq!(imported(&shop, "currency=EUR", CLEAN).await, "2 created");
    let products = all(&shop).await;
    assert_eq!(products[1]["variants"][0]["options"], json!({"Größe": "Groß"}));
    assert_eq!(
        (&products[0]["price_minor"], &products[1]["name"]),
        (&json!(120_000), &json!("Café Bowl"))
    );
    let found = shop
        .get("/api/v1/products?attributes=Gr%C3%B6%C3%9Fe:Klein&facets=true")
        .await
        .1;
    assert_eq!(found["facets"]["attributes"]["Größe"][0]["count"], 1, "{found}");

    let delimited = |delimiter: &str| {
        CLEAN
            .replace(',', delimiter)
            .replace(&format!("{delimiter}\nfür"), ",\nfür")
    };
    let german = delimited(";")
        .replace("1234.50", "1.234,50 €")
        .replace("7.00", "7,00 €")
        .replace("1200", "1.200 €");
    let german = german
        .replace("TRUE", "WAHR")
        .replace("FALSE", "FALSCH")
        .replace('\n', "\r\n");
    let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| Vec::from_iter(text.encode_utf16().flat_map(bytes));
    let header = CLEAN.lines().next().unwrap();
    let texts = [
        format!("\u{feff}{CLEAN}"),
        format!("Spring range; autumn,,\n,,\n\n{CLEAN}\n  \n,,,,,,,\n\u{1a}"),
        format!("sep=;\r\n{german}"),
        CLEAN.replace('\n', "\r"),
        CLEAN.replace("jug,Jug", &format!("  \n{header}\n jug ,Jug\u{a0}")),
        CLEAN
            .replace("1234.50", "\"€1,234.50\"")
            .replace("1200", "\"1,200\"")
            .replace("J-1", "\"=\"\"J-1\"\"\""),
        CLEAN
            .replace("Variant Price", " VARIANT_PRICE")
            .replace("7.00,", "7")
            .trim_end()
            .to_owned(),
    ];
    let encoded = [
        utf16(&format!("\u{feff}{}", delimited("\t")), u16::to_le_bytes),
        utf16(CLEAN, u16::to_be_bytes),
    ];
    for file in texts.map(String::into_bytes).into_iter().chain(encoded) {
        let status = status_of(&shop, "currency=EUR", &file).await;
        let shown = String::from_utf8_lossy(&file);
        assert_eq!(
            (&*summary(&status), &status["notes"]),
            ("2 unchanged", &json!([])),
            "{shown}"
        );
    }
    let status = status_of(&shop, "currency=EUR", encoding_rs::WINDOWS_1252.encode(&german).0).await;
    assert_eq!(summary(&status), "2 unchanged");
    assert!(
        status["notes"][0].as_str().unwrap().contains("windows-1252"),
        "{status}"
    );
    let status = status_of(
        &shop,
        "currency=EUR&encoding=macintosh",
        encoding_rs::MACINTOSH.encode(CLEAN).0,
    )
    .await;
    assert_eq!(summary(&status), "2 unchanged");
    let japanese = "Title,Option1 name,Option1 value,Price\n有田焼のお茶碗です,サイズ,大きい,\"1,200\"\n";
    status_of(&shop, "currency=JPY", encoding_rs::SHIFT_JIS.encode(japanese).0).await;
    let bowl = all(&shop).await[0]["variants"][0].take();
    assert_eq!(
        (&bowl["options"], &bowl["price_minor"]),
        (&json!({"サイズ": "大きい"}), &json!(1200))
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn an_ambiguous_number_needs_a_decision() {
    let shop = Catalogue::uncached().await;
    let file = "Title;Price\nSofa;1.200\nCup;4\n";
    let status = status_of(&shop, "currency=EUR", file).await;
    assert_eq!(summary(&status), "1 created, 1 failed, /2/Price");
    assert!(messages(&status, "errors")[0].contains("`1.200` can have a decimal separator or a thousands separator"));
    assert_eq!(
        imported(&shop, "currency=EUR&decimal_separator=comma", file).await,
        "1 created, 1 unchanged"
    );
    assert_eq!(all(&shop).await[0]["price_minor"], 120_000);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_letters_and_the_language_of_a_file_are_recognised() {
    use encoding_rs::{MACINTOSH, SHIFT_JIS, WINDOWS_1250, WINDOWS_1252};
    let shop = Catalogue::uncached().await;
    for (encoding, query, header, name, price, language) in [
        (
            MACINTOSH,
            "currency=EUR",
            "Name;Regulärer Preis;ID",
            "Große Schüssel für Müsli",
            "1;7",
            "de",
        ),
        (
            MACINTOSH,
            "currency=EUR&language=fr",
            "Title;Price",
            "Théière à crème brûlée",
            "1",
            "fr",
        ),
        (
            WINDOWS_1252,
            "currency=EUR",
            "Title;Price;Language",
            "Men’s shirt – Škoda™",
            "1;en-GB",
            "en",
        ),
        (
            WINDOWS_1250,
            "currency=EUR&language=cs",
            "Title;Price",
            "Dřevěná lžíce a košík na čaj",
            "1",
            "cs",
        ),
        (
            SHIFT_JIS,
            "currency=JPY",
            "Title;Price",
            "マグカップと湯のみ茶碗",
            "¥1,800",
            "en",
        ),
    ] {
        let file = encoding.encode(&format!("{header}\n{name};{price}\n")).0.into_owned();
        let status = status_of(&shop, query, file).await;
        assert_eq!(summary(&status), "1 created", "{status}");
        let product = &all(&shop).await[0];
        assert_eq!([&product["name"], &product["language"]], [name, language]);
    }
}
