-- An order claims a product once, and may give it back in parts.
drop index stock_movements_of_order;
create unique index stock_movements_of_order on stock_movements (order_id, product_id, kind, (case when kind = 'returned' then id else 0 end))
    where order_id is not null;
