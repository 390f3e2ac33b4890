"""Text that people write and read: files, tables, times and documents."""
