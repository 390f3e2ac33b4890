"""The terms, actions, reports, events, errors and queries of proven markets."""
