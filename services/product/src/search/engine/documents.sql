-- For each id in $1 its document, or null. The version is a time before the statement's snapshot.
-- $2 and $3 are the digests and the texts of descriptions in the database `content`. If a product needs another one, its row has
-- that digest instead of a document. The document of a lost description never equals the database, so it is written again.
select wanted, (extract(epoch from statement_timestamp()) * 1e6)::bigint as version, needed_digest, (
    select jsonb_build_object(
        'id', id, 'digest', md5(source::text) || case when found is null then '-' else '' end,
        'language', language, 'brand', brand, 'price_minor', price_minor,
        'properties', properties, 'categories', families,
        'name', name_words, 'labels', label_words, 'description', description_words,
        'spelled', jsonb_build_object(
            'name', product_spell_out(names), 'labels', product_spell_out(labels), 'description', product_spell_out(description)),
        'name_parts', product_word_parts(name_words) || ' ' || product_endings(name, language),
        'text_parts', array[product_word_parts(name_words), product_word_parts(label_words), product_word_parts(description_words)],
        'weight', case when is_in_stock then 1 else 0.5 end * (1 + least(sales, 12) / 20) * (1 + 1.0 / (20 + length(name))))
    from (select * from sources where id = wanted and needed_digest is null offset 0) as source,
        lateral (select coalesce(found, '') as description, name || ' ' || skus as names, product_text(brand || categories
            || array(select substr(pair, strpos(pair, ':') + 1) from unnest(properties) as pair)) as labels offset 0) as texts,
        lateral (select product_fold(names) as name_words, product_fold(labels) as label_words,
            product_fold(description) as description_words offset 0) as folded
) as document
from unnest($1::uuid[]) as wanted left join lateral (
    select case when description = '' and description_digest <> all($2::bytea[]) then description_digest end as needed_digest,
        case when description = '' and description_digest is not null
            then ($3::text[])[array_position($2, description_digest)] else description end as found
    from products where published and id = wanted offset 0
) as stored on true
