FROM python:3
COPY web.py /
CMD ["python3", "/web.py"]
