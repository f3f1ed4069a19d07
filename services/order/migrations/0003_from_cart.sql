-- Its lines go back there if it fails.
alter table orders add from_cart boolean not null default false;
