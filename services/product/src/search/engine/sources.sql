-- What the document of each published product is made of. Sales count in powers of two, so that few orders change it.
select id, language, brand, price_minor, properties,
    -- With the database `content`, a hash stands for the description, and stays the same when the text is moved.
    case when not exists (select from product_content_transfer) then description else encode(coalesce(
        case when description = '' then description_digest end, sha256(convert_to(description, 'UTF8'))), 'hex') end as description_key,
    name, categories,
    product_text(array[sku, jsonb_path_query_array(variants, '$[*].sku')::text]) as skus,
    array(
        select distinct member from product_categories, unnest(array[slug, parent]) as member
        where slug = any(categories) and member is not null order by 1
    ) as families,
    -- The test for any row runs once, and spares a shop without the database `inventory` a lookup for each item.
    exists (
        select from unnest(coalesce(nullif(array(select id from product_items where product_id = products.id), '{}'), array[products.id])) as item
        where coalesce(
            (select in_stock from stock_availability where product_id = item and exists (select from stock_availability)),
            (select true from stock_slots where product_id = item and on_hand > reserved limit 1))
    ) as is_in_stock,
    floor(ln(1.5::float8 + greatest(0, (select quantity from recommendation_best_sellers where product_id = products.id))) / ln(2)) as sales
from products where published
