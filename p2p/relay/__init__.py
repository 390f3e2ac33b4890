"""Connections between validators that cannot dial each other, through nodes that both reach."""
