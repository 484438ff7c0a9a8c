-- The job `migrate` runs each new version of this file, so each statement must be safe to repeat.
CREATE TABLE IF NOT EXISTS visits (at timestamptz NOT NULL DEFAULT now());
