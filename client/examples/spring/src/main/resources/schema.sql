create table if not exists bookings (order_id varchar(64) primary key, cents bigint not null);
create table if not exists turnover (id int primary key, cents bigint not null);
insert into turnover values (1, 0) on conflict do nothing;
