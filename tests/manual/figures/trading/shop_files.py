"""The limits and columns in docs/trading/shop-files.md."""

from outcry.features.marketplace.client.sheets import methods, pictures, products, sales

FIGURES = [
    f"at most {products.SHEET_ROWS_MAX:,} rows and {methods.SHEET_BYTES_MAX >> 20} MiB",
    f"at most {pictures.DOWNLOAD_BYTES_MAX >> 20} MiB and {pictures.DOWNLOAD_DEADLINE_S:.0f} s",
    *(f"`{name}`" for name in (*products.COLUMNS, *sales.COLUMNS, pictures.DOWNLOADS_FOLDER)),
]
