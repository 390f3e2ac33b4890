"""Credentials: issuers vouch for people, who show only what is asked."""
