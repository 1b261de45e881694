"""The generated messages and enums of all services."""

# DESCRIPTOR is that of timeline.proto, which is imported last.
from .v1.access_pb2 import *
from .v1.archive_pb2 import *
from .v1.cluster_pb2 import *
from .v1.search_pb2 import *
from .v1.sessions_pb2 import *
from .v1.timeline_pb2 import *
