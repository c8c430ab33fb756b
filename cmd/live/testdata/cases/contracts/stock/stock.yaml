postgres: stock.sql
input: stock.jsonl
