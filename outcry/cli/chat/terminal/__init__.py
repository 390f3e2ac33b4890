"""`outcry chat join`: a chat room in the terminal, to read, write and trade."""
