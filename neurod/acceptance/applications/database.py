"""Runs a private MariaDB server for an application."""

import shutil

from launcher import stop
from system import eventually, run


class Database:
    """A server with one database, called "site". It listens only on a socket in the application's directory."""

    def __init__(self, application):
        self.application = application
        self.data = application.directory / "database"
        self.socket = application.directory / "database.sock"

    def start(self):
        options = ["--no-defaults", f"--datadir={self.data}", "--user=www-data", "--innodb-log-file-size=8M"]
        socket = f"--socket={self.socket}"
        if not self.data.exists():
            shutil.chown(self.application.directory, "www-data")
            run("mariadb-install-db", *options)
        self.process = self.application.spawn(
            "/usr/sbin/mariadbd", *options, socket, "--skip-networking", "--skip-grant-tables")
        create = "CREATE DATABASE IF NOT EXISTS site CHARACTER SET utf8mb4"
        eventually(lambda: run("mariadb", "--no-defaults", socket, f"--execute={create}"))

    def stop(self):
        stop(self.process)
