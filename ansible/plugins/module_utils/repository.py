"""Reads an apt repository without changing apt's own state."""
import contextlib
import glob
import os
import tempfile


class RepositoryError(Exception):
    pass


def find_newest_version(module, url, key):
    with open_repository(module, url, key) as (run, _):
        rows = run("apt-cache", "madison", "haactors").splitlines()
    if not rows:
        raise RepositoryError(f"haactors_repository = {url}: has no package of haactors for this machine.")
    return rows[0].split("|")[1].strip()


@contextlib.contextmanager
def download(module, url, key, version):
    """Yields the path of the package."""
    with open_repository(module, url, key) as (run, folder):
        run("apt-get", "-qq", "download", f"haactors={version}")
        yield glob.glob(f"{folder}/*.deb")[0]


@contextlib.contextmanager
def open_repository(module, url, key):
    """Yields a function that runs a program of apt with only this source, and the folder in which it runs."""
    with tempfile.TemporaryDirectory(prefix="haactors-") as folder:
        # apt downloads as the account _apt.
        os.makedirs(f"{folder}/lists/partial")
        for path in (folder, f"{folder}/lists"):
            os.chmod(path, 0o755)
        for name, text in (("key.asc", key), ("sources.list", f"deb [signed-by={folder}/key.asc] {url} stable main")):
            with open(f"{folder}/{name}", "w", encoding="utf-8") as file:
                file.write(f"{text}\n")
            os.chmod(f"{folder}/{name}", 0o644)
        options = [
            "-o", f"Dir::Etc::SourceList={folder}/sources.list", "-o", "Dir::Etc::SourceParts=/dev/null",
            "-o", f"Dir::State::Lists={folder}/lists", "-o", f"Dir::Cache={folder}",
        ]

        def run(program, *arguments):
            status, output, errors = module.run_command([program, *options, *arguments], cwd=folder, umask=0o022)
            if status != 0:
                raise RepositoryError(f"haactors_repository = {url}: {errors.strip()}")
            return output

        run("apt-get", "-qq", "--error-on=any", "update")
        yield run, folder
