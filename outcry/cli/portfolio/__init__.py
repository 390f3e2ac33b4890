"""`outcry portfolio`, and the total that `outcry risk` shares with it."""
