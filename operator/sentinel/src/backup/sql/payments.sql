-- Follows the switch. Money does not go back: where the provider has done something since, the payment stays as it is now.
do $$
declare
    former text := current_setting('shop.former');
    -- Clocks differ, and transactions take time.
    begun timestamptz := current_setting('shop.point')::timestamptz - interval '1 hour';
    step text;
    problem text;
    -- A shard of `orders` has no tables of reconciliation, which takes its notes from this table instead.
    is_shard boolean := to_regclass('payment_restored_orders') is not null;
begin
    if to_regclass('payments') is null then return; end if;
    create temporary table since (order_id uuid) on commit drop;
    -- Each for itself: one of these tables may be the very reason for going back.
    foreach step in array array[
        $s$ insert into since select order_id from %1$I.provider_ledger as later
            where at > %2$L and not synthetic and not exists (select from provider_ledger where order_id = later.order_id and key = later.key) $s$,
        $s$ insert into since select order_id from %1$I.payments as later
            where created_at > %2$L and not synthetic and not exists (select from payments where order_id = later.order_id and id = later.id) $s$,
        $s$ insert into since select order_id from %1$I.payments where id in (select payment_id from %1$I.payment_refunds where state = 'pending') $s$,
        $s$ insert into since select order_id from %1$I.payments as later where to_jsonb(later) ->> 'dispute' is not null $s$,
        $s$ analyze since $s$,
        $s$ select pg_temp.bring(%1$L, 'provider_ledger', %3$L) $s$,
        $s$ delete from payments where order_id in (select order_id from %1$I.payments where %3$s);
            select pg_temp.bring(%1$L, 'payments', %3$L) $s$,
        $s$ select pg_temp.bring(%1$L, 'payment_refunds', 'payment_id in (select id from payments where %3$s)') $s$,
        $s$ select pg_temp.bring(%1$L, 'reconciliation_lost_orders', overwrite => '{decision, decided_by, decided_at, settled_at}') $s$,
        $s$ select pg_temp.bring(%1$L, 'reconciliation_audit') $s$,
        -- An order that was settled and is found lost waits for a person, however few there are.
        $s$ insert into reconciliation_lost_orders (order_id, user_id, amount_minor, currency, settled_at)
            select order_id, user_id, amount_minor, currency, now() from payments where %3$s on conflict do nothing $s$,
        -- Open findings are checked first, and these must not be shipped.
        $s$ insert into reconciliation_findings (invariant, object, detail)
            select 'paid_once', 'order/' || order_id, 'cancelled, refunded or disputed after the restore point' from payments
            where (cancelled or refunded_minor > 0 or to_jsonb(payments) ->> 'dispute' is not null) and %3$s
            on conflict (invariant, object) do update set resolved_at = null $s$,
        $s$ insert into payment_restored_orders
            select order_id, user_id, amount_minor, currency, cancelled or refunded_minor > 0 or dispute is not null from payments
            where %3$s on conflict (order_id) do update set is_reversed = excluded.is_reversed $s$,
        $s$ select pg_temp.ensure(count(*) = 0, count(*) || ' rows of provider_ledger have no payment of their amount')
            from provider_ledger as ledger where %3$s and operation = 'capture'
            and not exists (select from payments where id = payment_id and amount_minor = ledger.amount_minor) $s$
    ] loop
        continue when step ~ case when is_shard then 'reconciliation_' else 'payment_restored_orders' end;
        begin
            execute format(step, former, begun, 'order_id in (table since)');
        exception when syntax_error_or_access_rule_violation or integrity_constraint_violation or data_exception or raise_exception then
            problem := coalesce(problem, sqlerrm);
        end;
    end loop;
    execute format('comment on schema public is %L', concat(obj_description('public'::regnamespace, 'pg_namespace'),
        ' not all payments since the point were carried over: ' || problem));
end $$;
