"""The settings of Sphinx for the reference of the Python package."""

project = "unibus"
extensions = ["sphinx.ext.autodoc"]
default_role = "py:obj"
autodoc_default_options = {"members": True, "undoc-members": True, "inherited-members": "BaseException"}
autodoc_mock_imports = ["langchain", "langchain_core", "langgraph", "pydantic", "pydantic_core"]
html_copy_source = False
html_show_copyright = False
