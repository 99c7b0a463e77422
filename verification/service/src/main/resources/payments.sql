CREATE TABLE payment (id text PRIMARY KEY);

-- Written at least once, so the key removes duplicates. In all tables, "line" records the order of the inserts.
CREATE TABLE receipt (line serial, payment text PRIMARY KEY, cents bigint CHECK (cents > 0));

-- Written exactly once. These two tables have no key, so that a duplicate is visible.
CREATE TABLE invoice (line serial, payment text, cents bigint CHECK (cents > 0));
CREATE TABLE entry (line serial, account text, payment text, cents bigint);

CREATE TABLE balance (account text PRIMARY KEY, cents bigint);
