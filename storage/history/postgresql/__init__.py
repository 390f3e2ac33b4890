"""The history in a PostgreSQL server. Only `url` can be imported without loading the driver."""
