"""Usage: writers.py redis|postgresql STOP_FILE

Writes ten numbers a second through the node on port 7100, and through four clients that ask the failover manager once a second, each at
another moment. Connections stay open, as in a pool, until the manager names another server.
At the end it prints how many acknowledged writes of each the primary lacks.
"""
import contextlib, http.client, os, socket, sys, threading, time

HOSTS, PORT, NODE = ["127.0.0.21", "127.0.0.22"], 7001, ("127.0.0.1", 7100)


class Redis:
    def __init__(self, address):
        self.stream = socket.create_connection(address, 5).makefile("rw")

    def run(self, command):
        print(command, file=self.stream, flush=True)
        head = self.stream.readline()
        assert head[0] in ":*", head
        return [self.stream.readline().strip() for _ in range(2 * int(head[1:]))][1::2] if head[0] == "*" else []

    def write(self, value):
        self.run(f"sadd writes {value}")

    def read(self):
        return set(self.run("smembers writes"))

    @staticmethod
    def find_primary():
        return Redis(("127.0.0.1", 26379)).run("sentinel get-master-addr-by-name mymaster")[0], PORT


class Postgresql:
    def __init__(self, address):
        import psycopg2
        self.cursor = psycopg2.connect(host=address[0], port=address[1], user="postgres", connect_timeout=5).cursor()
        self.cursor.connection.autocommit = True

    def write(self, value):
        self.cursor.execute("INSERT INTO writes VALUES (%s)", [value])

    def read(self):
        self.cursor.execute("TABLE writes")
        return {row[0] for row in self.cursor}

    @staticmethod
    def find_primary():
        for host in HOSTS:
            with contextlib.suppress(OSError):
                api = http.client.HTTPConnection(host, 8008, timeout=5)
                api.request("OPTIONS", "/primary")
                if api.getresponse().status == 200:
                    return host, PORT


def write(index):
    target, connection, next_query = NODE if index == 0 else None, None, time.monotonic() + index / 4
    for number in range(6000):
        time.sleep(0.1)
        if os.path.exists(sys.argv[2]):
            return
        try:
            if index > 0 and time.monotonic() >= next_query:
                next_query += 1
                if (primary := Database.find_primary()) not in (target, None):
                    target, connection = primary, None
            connection = connection or Database(target)
            connection.write(value := f"{os.getpid()}-{index}-{number}")
            acknowledged[index].add(value)
            if index == 0:
                print("written")
        except Exception:
            connection = None


Database = Redis if sys.argv[1] == "redis" else Postgresql
acknowledged = [set() for _ in range(5)]
threads = [threading.Thread(target=write, args=[index]) for index in range(5)]
for thread in threads:
    thread.start()
for thread in threads:
    thread.join()
assert all(acknowledged)
stored = Database(Database.find_primary()).read()
print("lost:", *(len(values - stored) for values in acknowledged), "end")
