"""The code of the modules herd_control and herd_host. It needs Python 3.9, and only its standard library."""
