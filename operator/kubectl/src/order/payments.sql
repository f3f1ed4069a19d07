select json_build_object(
    'state', p.state, 'reason', p.reason, 'amountMinor', p.amount_minor, 'refundedMinor', p.refunded_minor,
    'currency', p.currency, 'unansweredCalls', p.attempts,
    'history', array(select json_build_object('time', at, 'of', part, 'what', what) from (
        select at, 'provider' as part, concat(operation, ' ', outcome, ': ' || reason) as what
        from provider_ledger where order_id = :id and took_effect
        union all
        select created_at, 'refund', concat(amount_minor, ' minor units ', state)
        from payment_refunds where payment_id = p.id
        :findings
        union all
        select created_at, 'event', kind || case when published_at is null then ' waits in the outbox' else '' end
        from (select * from payment_outbox where id > :since order by id limit 50000) as events where strpos(payload, :id) > 0
    ) as history))
from (select) as one left join payments p on p.order_id = :id
