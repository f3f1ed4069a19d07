-- For each id in $1 its document, or null. The version is a time before the statement's snapshot.
select wanted, (extract(epoch from statement_timestamp()) * 1e6)::bigint as version, (
    select jsonb_build_object(
        'id', id, 'digest', md5(source::text), 'language', language, 'brand', brand, 'price_minor', price_minor,
        'properties', properties, 'categories', families,
        'name', product_fold(name || ' ' || skus),
        'labels', product_fold(product_text(brand || categories
            || array(select substr(pair, strpos(pair, ':') + 1) from unnest(properties) as pair))),
        'description', product_fold(description),
        'weight', case when is_in_stock then 1 else 0.5 end * (1 + least(sales, 12) / 20) * (1 + 1.0 / (20 + length(name))))
    from (select * from sources where id = wanted offset 0) as source
) as document
from unnest($1::uuid[]) as wanted
