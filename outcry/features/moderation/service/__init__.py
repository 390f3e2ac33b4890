"""A node's part in moderation: it applies the deny list, and shows reports and terms."""
