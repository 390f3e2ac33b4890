"""A node's part in credentials: it checks showings, restricts rooms, and answers queries."""
