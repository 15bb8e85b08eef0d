"""The example shop. POST places an order, and GET counts the orders."""

import contextlib
import http.server
import os
import sys

import psycopg2


class Shop(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        self.answer("SELECT count(*) FROM orders", "orders:")

    def do_POST(self) -> None:
        self.answer("INSERT INTO orders DEFAULT VALUES RETURNING id", "placed order")

    def answer(self, query: str, label: str) -> None:
        # The address and the password come from the PG* variables.
        with contextlib.closing(psycopg2.connect(connect_timeout=2)) as database, database, database.cursor() as cursor:
            cursor.execute(query)
            (number,) = cursor.fetchone()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(f"shop {sys.argv[1]}, {label} {number}\n".encode())


http.server.ThreadingHTTPServer((os.environ["NOMAD_IP_http"], int(os.environ["NOMAD_PORT_http"])), Shop).serve_forever()
