"""The addresses of one recovery phrase: their keys, their money, and which one trades."""
