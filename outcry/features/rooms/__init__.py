"""Community chat rooms, with an owner and moderators (docs/trading/chat.md)."""
