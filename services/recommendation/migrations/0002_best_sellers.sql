-- The sum of each product's rows in recommendation_sales, so that the best sellers are the beginning of an index.
create table recommendation_best_sellers (
    product_id uuid primary key,
    quantity bigint not null
);

create function recommendation_add_up_sales() returns trigger language plpgsql as $$
begin
    if tg_op = 'TRUNCATE' then
        truncate recommendation_best_sellers;
        return null;
    end if;
    insert into recommendation_best_sellers as known
        values (coalesce(new.product_id, old.product_id), coalesce(new.quantity, 0) - coalesce(old.quantity, 0))
        on conflict (product_id) do update set quantity = known.quantity + excluded.quantity;
    if tg_op = 'DELETE' then
        delete from recommendation_best_sellers where product_id = old.product_id and quantity = 0;
    end if;
    return null;
end $$;

create trigger recommendation_sales_changed after insert or update or delete on recommendation_sales
    for each row execute function recommendation_add_up_sales();
create trigger recommendation_sales_emptied after truncate on recommendation_sales execute function recommendation_add_up_sales();

insert into recommendation_best_sellers select product_id, sum(quantity) from recommendation_sales group by 1;
create index recommendation_best_sellers_most on recommendation_best_sellers (quantity desc, product_id);
