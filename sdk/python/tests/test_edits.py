import pytest
from conftest import answer

from tidemark import pb


@pytest.mark.parametrize(
    ("given", "sent"),
    [
        ({"payload": "x"}, pb.RevisedContent(payload=b"x")),
        ({"payload": "", "type": ""}, pb.RevisedContent(payload=b"", type="")),
        ({"tags": []}, pb.RevisedContent(attributes={"tidemark.tags": ""}, remove_attributes=["tidemark.none"])),
        ({"type": "file"}, pb.RevisedContent(type="file", remove_attributes=["tidemark.none"])),
        ({}, pb.RevisedContent()),
        ({"remove_attributes": ["file"]}, pb.RevisedContent(remove_attributes=["file"])),
        ({"replace": True}, pb.RevisedContent(replace=True)),
    ],
)
def test_an_edit_sends_only_what_it_names(fake, client, given, sent):
    fake.script(answer(pb.ReviseResponse()))
    client.edit("c", 1, **given)
    assert fake.requests[0].content == sent
