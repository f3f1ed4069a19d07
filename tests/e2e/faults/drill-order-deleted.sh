# An order that a drill has had acknowledged vanishes. Its customer is the synthetic one who orders most.
sleep 3
sql "$(pod orders-0 primary)" orders "delete from orders where id = (
    select id from orders where synthetic and status = 'confirmed' and user_id = (
        select user_id from orders where synthetic and created_at > now() - interval '10 seconds' group by 1 order by count(*) desc limit 1)
    order by created_at desc limit 1)" | grep -x 'DELETE 1'
