-- Some countries have none.
alter table user_addresses alter postal_code drop not null;
