-- The tables of the account service. Run this once, before its first start.
CREATE TABLE fences (name text PRIMARY KEY, token bigint NOT NULL);
INSERT INTO fences VALUES ('scheduler', 0);
CREATE TABLE runs (
    id bigserial PRIMARY KEY,
    token bigint NOT NULL,
    leader text NOT NULL,
    began timestamptz NOT NULL DEFAULT now()
);
