"""`outcry order`: placing, cancelling and following orders."""
