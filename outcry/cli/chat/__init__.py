"""`outcry chat`: messages in public and private rooms."""
