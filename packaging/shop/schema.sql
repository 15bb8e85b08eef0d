-- Each statement must be repeatable, and must suit the version of the application that still runs.
CREATE TABLE IF NOT EXISTS orders (id serial PRIMARY KEY, placed timestamptz NOT NULL DEFAULT now());
