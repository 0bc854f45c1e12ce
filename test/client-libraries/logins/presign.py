"""Prints botocore's presigned URL for each JSON line on stdin."""
import json
import sys
from datetime import datetime, timezone
from unittest import mock

from botocore.auth import SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

for line in sys.stdin.buffer:
    given = json.loads(line)
    keys = given["credentials"]
    credentials = Credentials(keys["accessKeyId"], keys["secretAccessKey"], keys.get("sessionToken"))
    request = AWSRequest("GET", f"https://{given['host']}/", params={"Action": "kafka-cluster:Connect"})
    now = datetime.fromtimestamp(given["now"] // 1000, timezone.utc)
    with mock.patch("botocore.auth.get_current_datetime", return_value=now):
        SigV4QueryAuth(credentials, "kafka-cluster", given["region"], expires=900).add_auth(request)
    print(request.url)
