-- Sold reservations are kept much longer than the others, and clearing those away must not walk past them.
create index inventory_reservations_sold on inventory_reservations (settled_at) where state = 'claimed';
create index inventory_reservations_ended on inventory_reservations (settled_at) where state <> 'reserved' and state <> 'claimed';
drop index inventory_reservations_done;
