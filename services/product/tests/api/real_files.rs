//! Product files as other shops export them.

use crate::catalogue::Catalogue;
use crate::files::{all, imported, read, status_of, summary, without_ids};
use serde_json::{Value, json};
use sqlx::Row;

const WOOCOMMERCE: &str = r#"ID,Type,SKU,Name,Published,"Visibility in catalog","Short description",Description,"Date sale price ends","Tax class",Stock,"Weight (kg)","Sale price","Regular price",Categories,Images,Parent,"Attribute 1 name","Attribute 1 value(s)","Attribute 2 name","Attribute 2 value(s)"
21,variation,COAT-M,"Coat - M",1,visible,,,,parent,3,,80,100,,https://example.com/m.jpg,id:20,Größe,M,Lining,
20,variable,COAT,Coat,1,visible,Warm.,"Wool.\nDry clean.",,,,1.5,,,"Women > Coats, Sale","https://example.com/a.jpg, https://example.com/b.jpg",,Größe,"M, L, XL",Lining,"Red, Blue"
22,variation,,"Coat - L",1,visible,,,"2020-01-31 23:59:59",parent,4,1.75,70,110,,,COAT,Größe,L,Lining,
23,variation,,"Coat - XL",0,visible,,,,parent,4,,,110,,,COAT,Größe,XL,Lining,
30,"simple, virtual",,"Care &amp; repair",-1,visible,,,,reduced-rate,,,,.5,"Men > Coats",,,Material,"Wool, Silk",,
31,simple,J-1,Jug,1.0,hidden,,,,,5,,,9.00,,,,,,,
32,grouped,SET,Set,1,visible,,,,,,,,,,,,,,,
33,variation,,Lost,1,visible,,,,,,,,5,,,id:99,Größe,S,,
"#;

pub fn messages(status: &Value, list: &str) -> Vec<String> {
    let line = |it: &Value| format!("{} {}", it["pointer"].as_str().unwrap(), it["detail"].as_str().unwrap());
    status[list].as_array().unwrap().iter().map(line).collect()
}

/// The stock that was announced since the last call, as `SKU=units`.
async fn counted(shop: &Catalogue) -> String {
    let take = "with taken as (delete from product_outbox where kind = 'stock.counted' returning position, payload::json) \
        select concat(sku, '=', payload ->> 'on_hand') from taken join product_items on id::text = payload ->> 'product_id' order by position";
    let counts = shop
        .pool
        .fetch_all(sqlx::query(take), |row| row.try_get::<String, _>(0))
        .await;
    counts.unwrap().join(" ")
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_broken_row_costs_only_its_product() {
    let shop = Catalogue::uncached().await;
    let (large, many) = ("x".repeat(70_000), "many,Many,1,\n".repeat(1_200));
    let file = format!(
        "Handle,Title,Price,Description\na,\"A,1,\nb,B,1,\"fine\"\n\nc,C,1,5,50\n,,2,\nd,{large},1,\ne,E,1,\"open\nf,F,1,\n{many}g,G,1"
    );
    assert_eq!(
        imported(&shop, "currency=EUR", &file).await,
        "2 created, 7 failed, /2, /5, /6/Handle, /7/Title, /8, /10, /1210"
    );
    let products = all(&shop).await;
    assert_eq!(
        (&products[0]["name"], &products[1]["description"]),
        (&json!("F"), &json!("fine"))
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn what_real_exports_get_wrong_is_a_warning() {
    let shop = Catalogue::uncached().await;
    shop.create(json!({"sku": "TAKEN"})).await;
    let pictures = String::from_iter((0..22).map(|n| format!("vase,,,,,,,,,https://example.com/{n}.jpg\n")));
    let file = format!(
        "Handle,Title,Body (HTML),Option1 Name,Option1 Value,Variant SKU,Variant Price,Variant Compare At Price,Variant Inventory Qty,Image Src
oak,Oak Tray,,Size,S,T-1,12.00,,,
oak,,,,M,T-1,13.00,,-2,
ash,Ash Tray,,,,T-1,14.00,,,http://example.com/a.jpg
jug,Jug,,,,TAKEN,20.00,15.00,,
vase,Vase,<p>{}</p>,,,4.00638E+12,5,,,\n{pictures}",
        "é".repeat(40_000)
    );
    let status = status_of(&shop, "currency=EUR", &file).await;
    assert_eq!(summary(&status), "4 created");
    assert_eq!(
        messages(&status, "warnings"),
        [
            "/3/Variant Inventory Qty `-2` is negative, and was read as 0",
            "/3/Variant SKU `T-1` is also the SKU of row 2, so this item was imported without it",
            "/4/Image Src `http://example.com/a.jpg` was left out: the address of a picture must begin with https:// and have at most 500 characters",
            "/4/Variant SKU `T-1` is also the SKU of row 2, so this item was imported without it",
            "/5/Variant Compare At Price `15.00` is below the price `20.00`, so the item is not on sale",
            "/5/Variant SKU `TAKEN` is the SKU of another product, so this item was imported without it",
            "/6/Body (HTML) was shortened to 5000 characters",
            "/7/Image Src the product has 22 pictures, of which the first 20 were imported",
            "/6/Variant SKU `4.00638E+12` is a number that a spreadsheet has rounded, so this item was imported without it",
        ]
    );
    let products = all(&shop).await;
    assert_eq!(products[0]["image_urls"].as_array().unwrap().len(), 20);
    assert_eq!(
        (&products[1]["price_minor"], &products[1]["compare_at_minor"]),
        (&json!(2000), &Value::Null)
    );
    assert_eq!(imported(&shop, "overwrite=true", &file).await, "4 unchanged");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_woocommerce_export_becomes_products_with_variants() {
    let shop = Catalogue::uncached().await;
    let status = status_of(&shop, "currency=EUR", WOOCOMMERCE).await;
    assert_eq!(summary(&status), "3 created, 2 failed, /8/Type, /9/Parent");
    let warnings = messages(&status, "warnings");
    let causes = [
        "leave `Lining` open",
        "has passed, so the sale price `70`",
        "is disabled",
    ];
    assert!(
        warnings.len() == 3 && warnings.iter().zip(causes).all(|(it, cause)| it.contains(cause)),
        "{warnings:?}"
    );
    let mut products = without_ids(all(&shop).await);
    let expected = json!([
        {"name": "Jug", "status": "unlisted", "sku": "J-1", "price_minor": 900},
        {"name": "Care & repair", "status": "draft", "price_minor": 50, "requires_shipping": false, "tax_class": "reduced-rate",
            "categories": ["men-coats"], "attributes": {"material": "Wool, Silk"}},
        {"name": "Coat", "status": "published", "description": "Warm.\nWool.\nDry clean.", "categories": ["coats", "sale"],
            "tax_class": null, "requires_shipping": true,
            "image_urls": ["https://example.com/a.jpg", "https://example.com/b.jpg", "https://example.com/m.jpg"], "variants": [
            {"id": null, "options": {"Größe": "M"}, "sku": "COAT-M", "weight_grams": 1500, "price_minor": 8000,
                "compare_at_minor": 10_000, "other_prices": {}},
            {"id": null, "options": {"Größe": "L"}, "weight_grams": 1750, "price_minor": 11_000, "other_prices": {}}]}]);
    for (position, product) in expected.as_array().unwrap().iter().enumerate() {
        for (field, value) in product.as_object().unwrap() {
            assert_eq!(products[position][field].take(), *value, "{position} {field}");
        }
    }
    let categories = read(&shop, "/api/v1/categories").await.body;
    assert_eq!(
        categories["items"][2],
        json!({"slug": "women", "name": "Women", "children": [{"slug": "coats", "name": "Coats"}]})
    );
    assert_eq!(counted(&shop).await, "COAT-M=3 =4 J-1=5");
    assert_eq!(
        imported(&shop, "currency=EUR", WOOCOMMERCE).await,
        "3 unchanged, 2 failed, /8/Type, /9/Parent"
    );
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn the_stock_of_existing_items_is_set_only_on_request() {
    let shop = Catalogue::uncached().await;
    let file = "URL handle,Title,Option1 name,Option1 value,SKU,Price,Inventory quantity\ncap,Cap,Size,S,S,1,5\ncap,,,M,M,1,\n";
    let status = status_of(&shop, "currency=EUR&dry_run=true", file).await;
    assert_eq!((&status["stock_set"], &status["without_stock"]), (&json!(1), &json!(1)));
    let longer = format!("{file}cap,,,L,L,1,7\n");
    for (query, file, expected) in [
        ("", file, "S=5"),
        ("overwrite=true", file, ""),
        ("stock=all", &longer, ""),
        ("overwrite=true", &longer, "L=7"),
        ("stock=all", &longer, "S=5 L=7"),
        ("stock=none", "Title,Price,Inventory quantity\nMug,1,3\n", ""),
    ] {
        status_of(&shop, &format!("currency=EUR&{query}"), file).await;
        assert_eq!(counted(&shop).await, expected, "{query}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_transliterated_option_gets_its_spelling_and_keeps_its_variants() {
    let shop = Catalogue::uncached().await;
    imported(
        &shop,
        "currency=EUR",
        "Handle,Title,Option1 Name,Option1 Value,Price\ncap,Cap,grosse,S,1\ncap,,,M,1\n",
    )
    .await;
    let mut expected = all(&shop).await[0]["variants"].take();
    (expected[0]["options"], expected[1]["options"]) = (json!({"Größe": "S"}), json!({"Größe": "M"}));
    assert_eq!(
        imported(
            &shop,
            "overwrite=true",
            "Handle,Option1 Name,Option1 Value\ncap,Größe,M\n"
        )
        .await,
        "1 updated"
    );
    assert_eq!(all(&shop).await[0]["variants"], expected);
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn variants_with_different_tax_classes_get_a_warning() {
    const WOO: &str = "Type,SKU,Name,Tax class,Regular price,Parent,Attribute 1 name,Attribute 1 value(s)";
    const SHOPIFY: &str = "Handle,Title,Option1 Name,Option1 Value,Variant Price,Variant Tax Code";
    let shop = Catalogue::uncached().await;
    let woo = |sku, parent, adult, child| {
        format!(
            "{WOO}\nvariable,{sku},Cap,{parent},,,,\nvariation,,,{adult},2,{sku},Size,Adult\nvariation,,,{child},1,{sku},Size,Child\n"
        )
    };
    for (file, class, warnings) in [
        (woo("A", "", "parent", "zero-rate"), None, 1),
        (woo("B", "reduced", "parent", "parent"), Some("reduced"), 0),
        (woo("C", "reduced", "", ""), None, 0),
        (format!("{SHOPIFY}\nd,Cap,Size,Adult,2,\nd,,,Child,1,zero\n"), None, 1),
        (
            format!("{SHOPIFY}\ne,Cap,Size,Child,1,zero\ne,,,Adult,2,\n"),
            Some("zero"),
            1,
        ),
    ] {
        let status = status_of(&shop, "currency=EUR", &file).await;
        assert_eq!(
            (summary(&status).as_str(), &status["warning_count"]),
            ("1 created", &json!(warnings)),
            "{status}"
        );
        assert_eq!(all(&shop).await[0]["tax_class"].as_str(), class, "{file}");
    }
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_rounded_sku_identifies_no_product_and_an_unreadable_stock_costs_none() {
    let shop = Catalogue::uncached().await;
    let header = "ID,Type,SKU,Name,Regular price,Stock,Parent";
    let (cup, jug) = ("1,simple,4.00638E+12,Cup,1,n/a,", "2,simple,4.00638E+12,Jug,2,,");
    let status = status_of(&shop, "currency=EUR", &format!("{header}\n{cup}\n{jug}\n")).await;
    assert_eq!(
        (summary(&status).as_str(), &status["without_stock"]),
        ("2 created", &json!(2))
    );
    assert!(
        messages(&status, "warnings")
            .iter()
            .any(|it| it.starts_with("/2/Stock `n/a`")),
        "{status}"
    );
    let sorted = format!("{header}\n{jug}\n{cup}\n3,variation,,,5,,4.00638E+12\n");
    let status = status_of(&shop, "currency=EUR&overwrite=true", &sorted).await;
    assert_eq!(summary(&status), "2 unchanged, 1 failed, /4/Parent");
    assert!(messages(&status, "errors")[0].contains("has rounded"), "{status}");
}

#[tokio::test]
#[ignore = "needs datastore servers; ./shop test runs it"]
async fn a_product_that_would_get_the_standard_rate_by_mistake_gets_a_warning() {
    let shop = Catalogue::uncached().await;
    let market = r#"insert into product_markets values ('DE',
        '{"prices_include_tax": true, "tax_rate_ppm": 190000, "tax_classes": {"books": 70000}, "shipping_methods": []}')"#;
    shop.pool.execute(market).await.unwrap();
    let file =
        "Title,Price,Tax code,Charge tax\nAtlas,1,books,TRUE\nNovel,1,Bücher,TRUE\nStamp,1,,FALSE\nCup,1,,\nCup,2,,\n";
    let status = status_of(&shop, "currency=EUR", file).await;
    assert_eq!(summary(&status), "3 created, 1 failed, /6/Title");
    assert_eq!(
        messages(&status, "warnings"),
        [
            "/3/Tax code no country has a rate for `Bücher`, so the standard rate applies until you add one",
            "/4/Charge tax the item is taxed at the standard rate: give it a tax class whose rate is 0",
        ]
    );
}
