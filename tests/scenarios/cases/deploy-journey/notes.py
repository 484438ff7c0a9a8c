

# --- Added by the scenario: each note is a row and an uploaded file. ---
import os

count_visits = application


def add_note(name):
    with open(f"/uploads/{name}", "w") as file:
        file.write(name)
    return query(f"INSERT INTO notes (name) VALUES ('{name}') RETURNING name")


def read_upload(name):
    with open(f"/uploads/{name}") as file:
        return file.read()


def application(environ, start_response):
    path = environ["PATH_INFO"].strip("/")
    if environ["REQUEST_METHOD"] == "PUT" and path.isalnum():
        text = add_note(path)
    elif path == "rows":
        text = query("SELECT coalesce(string_agg(name, E'\\n'), '') FROM notes")
    elif path == "uploads":
        text = "\n".join(read_upload(name) for name in os.listdir("/uploads"))
    else:
        return count_visits(environ, start_response)
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [f"{text}\n".encode()]
