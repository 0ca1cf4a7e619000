create table if not exists bookings (order_id varchar(64) primary key, cents bigint not null);
create table if not exists turnover (id int primary key, cents bigint not null);
insert into turnover values (1, 0) on conflict do nothing;
create table if not exists refunds (order_id varchar(64) primary key);
create table if not exists outbox (id varchar(36) primary key, service varchar(256) not null, content text not null, failures int not null default 0);
